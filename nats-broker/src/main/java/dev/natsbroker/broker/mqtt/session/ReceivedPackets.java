package dev.natsbroker.broker.mqtt.session;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Passes on each QoS 2 message of a client once. A kept session stores a JetStream message id for the packet id first, and the message under that id
 * afterwards, so the stream recognizes a repetition that follows a crash between the two.
 */
public final class ReceivedPackets {

    private static final String STORED = "-";

    private final SessionLease lease;
    private final Map<Integer, String> messageIds;

    ReceivedPackets(SessionLease lease) {
        this.lease = lease;
        this.messageIds = lease.state.received;
    }

    /** Whether the packet id awaits its PUBREL. */
    public boolean contains(int packetId) {
        return messageIds.containsKey(packetId);
    }

    /** Whether its message is known to be stored. */
    public boolean isStored(int packetId) {
        return STORED.equals(messageIds.get(packetId));
    }

    /** The number of packet ids that await their PUBREL. */
    public int size() {
        return messageIds.size();
    }

    /** Completes with the id under which the message is to be stored; empty if no other connection can repeat it. */
    public CompletableFuture<String> begin(int packetId) {
        String id = messageIds.computeIfAbsent(
                packetId, each -> lease.state.outlivesConnection() ? lease.stores.loop.uniqueId() : "");
        return lease.saveIfKept().thenApply(saved -> id);
    }

    /** The message is stored. The next write of the record says so, which then outlasts the stream's duplicate window. */
    public void stored(int packetId) {
        messageIds.replace(packetId, STORED);
    }

    /** Completes when the client may use the packet id for a new message. */
    public CompletableFuture<Void> release(int packetId) {
        messageIds.remove(packetId);
        return lease.saveIfKept();
    }
}
