package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.mqtt.packet.ReasonCode;
import dev.natsbroker.broker.mqtt.store.MqttLoop;
import dev.natsbroker.broker.mqtt.store.Stages;
import dev.natsbroker.broker.runtime.Timers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Sends a session's stored and retained messages in order, within the client's window, and follows their acknowledgements. */
final class SessionOutbox {

    /** For {@link #holdAfter}. */
    static final long NOT_HELD = Long.MAX_VALUE;

    private static final long BYTES_MAX = 8L << 20;

    /** In real time, like the socket that it waits for. */
    private static final long SOCKET_POLL_MILLIS = 5;

    private final SessionLease lease;
    private final SessionClient client;
    private final MqttLoop loop;
    private final int window;
    private final int groupWindow;
    private final boolean resends;
    private final Runnable onDrained;
    private final Queue<OutboxEntry> retained = new ArrayDeque<>(1);
    private final Queue<OutboxEntry> stored = new ArrayDeque<>(1);
    private final Queue<OutboxEntry> shared = new ArrayDeque<>(1);
    private final Map<Integer, OutboxEntry> inFlight = new LinkedHashMap<>(2);

    /** QoS 2 packet ids whose last step is not stored yet. After a crash they would be in their earlier state. */
    private final Set<Integer> unsaved = new HashSet<>(2);

    /** Keeps PUBRELs in the order of their PUBRECs: the dependents of one shared write run in no defined order. */
    private CompletableFuture<Void> lastSaved = Stages.done();

    private Timers.@Nullable Timer resendTimer;
    private long releasedNanos;
    private long bytes;
    /** Later stored messages wait for retained ones. */
    private long heldAfter = NOT_HELD;

    private boolean isPolling;
    private boolean isClosed;

    /** @param onDrained is called when the sources may have space for more */
    SessionOutbox(SessionLease lease, SessionClient client, SessionRequest request, Runnable onDrained) {
        this.lease = lease;
        this.client = client;
        this.loop = lease.stores.loop;
        this.window = request.window();
        this.groupWindow = request.groupWindow();
        this.resends = request.resends();
        this.onDrained = onDrained;
    }

    void addRetained(OutboxEntry entry) {
        add(entry, retained);
    }

    void addStored(OutboxEntry entry) {
        add(entry, stored);
        sendWaiting();
    }

    void addShared(OutboxEntry entry) {
        add(entry, shared);
        sendWaiting();
    }

    private void add(OutboxEntry entry, Queue<OutboxEntry> queue) {
        if (entry.publish != null && !isClosed) {
            hold(entry.publish.message().memoryBytes());
            queue.add(entry);
        }
    }

    /** Whether the sources should leave further messages in their streams. */
    boolean isFull() {
        return bytes > BYTES_MAX || (bytes > 0 && loop.holdsTooMuch());
    }

    /** How many further messages of a shared subscription could be sent at once, if the client has {@code held} of them. */
    int roomForShared(int held) {
        int room = Math.min(groupWindow - held, window - inFlight.size() - lease.state.released.size());
        boolean isBlocked = heldAfter == 0 || hasWaitingRetained() || hasWaitingShared() || isFull();
        return room > 0 && !isBlocked && hasSpace() ? room : 0;
    }

    boolean hasWaitingShared() {
        return !shared.isEmpty();
    }

    /** Removes and returns the messages of a shared subscription that were not sent. */
    List<OutboxEntry> withdrawShared(OutboxEntry.EntrySource source) {
        List<OutboxEntry> unsent =
                shared.stream().filter(entry -> entry.source == source).toList();
        shared.removeIf(entry -> entry.source == source);
        unsent.forEach(entry -> hold(-entry.packet().message().memoryBytes()));
        return unsent;
    }

    boolean hasWaitingRetained() {
        return !retained.isEmpty();
    }

    boolean hasWaitingStored(long upTo) {
        return !stored.isEmpty() && stored.element().sequence <= upTo;
    }

    long heldAfter() {
        return heldAfter;
    }

    /** Holds back the live messages, and the stored ones after this sequence, so that no retained message follows a newer one of its topic. */
    void holdAfter(long sequence) {
        if (heldAfter != sequence) {
            heldAfter = sequence;
            client.holdMessages(sequence != NOT_HELD);
            sendWaiting();
        }
    }

    void sendWaiting() {
        if (isClosed) {
            return;
        }
        if (sendAll(retained, NOT_HELD) && heldAfter > 0) {
            sendAll(shared, NOT_HELD);
            sendAll(stored, heldAfter);
        }
        onDrained.run();
    }

    private boolean sendAll(Queue<OutboxEntry> queue, long upTo) {
        while (!queue.isEmpty()
                && queue.element().sequence <= upTo
                && fitsWindow(queue.element().packet())
                && hasSpace()) {
            send(queue.remove());
        }
        return queue.isEmpty();
    }

    private boolean fitsWindow(OutboundPublish publish) {
        Set<Integer> released = lease.state.released;
        Integer id = publish.packetId();
        return publish.qos() == 0
                || (inFlight.size() + released.size() < window
                        && !inFlight.containsKey(id)
                        && !released.contains(id)
                        && !unsaved.contains(id));
    }

    private boolean hasSpace() {
        if (client.hasSpace()) {
            return true;
        }
        if (!isPolling) {
            isPolling = true;
            loop.context().schedule(() -> loop.execute(this::pollSocket), SOCKET_POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
        return false;
    }

    private void pollSocket() {
        isPolling = false;
        sendWaiting();
    }

    private void send(OutboxEntry entry) {
        OutboundPublish publish = entry.packet();
        if (client.send(publish) && publish.qos() > 0) {
            inFlight.put(publish.packetId(), entry);
            entry.source.sent(entry);
            entry.sentNanos = awaitAcknowledgement();
        } else {
            settle(entry);
        }
    }

    /** A PUBACK ({@code qos} 1), or a PUBREC with an error. */
    void acknowledged(int packetId, int qos) {
        OutboxEntry entry = take(packetId, qos);
        if (entry != null) {
            settle(entry);
            sendWaiting();
        }
    }

    /** A PUBREC; returns whether the id is known. The PUBREL makes the client forget the message, so it follows the record. */
    boolean received(int packetId) {
        OutboxEntry entry = take(packetId, 2);
        if (entry != null) {
            entry.source.received(entry);
            lease.state.released.add(packetId);
            afterSave(packetId, () -> {
                settle(entry);
                release(packetId);
            });
        } else if (isReleased(packetId)) {
            release(packetId);
        }
        return lease.state.released.contains(packetId);
    }

    /** A PUBCOMP. */
    void completed(int packetId) {
        if (isReleased(packetId)) {
            lease.state.released.remove(packetId);
            afterSave(packetId, () -> {});
            sendWaiting();
        }
    }

    private boolean isReleased(int packetId) {
        return lease.state.released.contains(packetId) && !unsaved.contains(packetId);
    }

    private @Nullable OutboxEntry take(int packetId, int qos) {
        OutboxEntry entry = inFlight.get(packetId);
        return entry != null && entry.packet().qos() == qos ? inFlight.remove(packetId) : null;
    }

    private void afterSave(int packetId, Runnable step) {
        unsaved.add(packetId);
        CompletableFuture<Void> saved = lease.saveIfKept();
        lastSaved = lastSaved.thenCompose(previous -> saved).thenRun(() -> {
            unsaved.remove(packetId);
            if (!isClosed) {
                step.run();
                sendWaiting();
            }
        });
        Stages.onFailure(lastSaved, client::failed);
    }

    private void settle(OutboxEntry entry) {
        hold(-entry.packet().message().memoryBytes());
        entry.publish = null;
        entry.source.settled(entry);
    }

    private void hold(long size) {
        bytes += size;
        loop.hold(size);
    }

    void resendReleases() {
        lease.state.released.stream().filter(this::isReleased).forEach(this::release);
    }

    private void release(int packetId) {
        client.sendRelease(packetId, ReasonCode.SUCCESS);
        releasedNanos = awaitAcknowledgement();
    }

    /** Returns the time from which it is awaited. */
    private long awaitAcknowledgement() {
        if (resends && resendTimer == null) {
            resendTimer = loop.after(loop.options().mqtt().ackWait(), this::resendOverdue);
        }
        return resends ? loop.clients().clock().nanoTime() : 0;
    }

    private void resendOverdue() {
        long ackWait = loop.options().mqtt().ackWait().toNanos();
        long now = loop.clients().clock().nanoTime();
        if (now - releasedNanos >= ackWait) {
            resendReleases();
            releasedNanos = now;
        }
        long longestWait = now - releasedNanos;
        for (OutboxEntry entry : inFlight.values()) {
            if (now - entry.sentNanos < ackWait) {
                longestWait = Math.max(longestWait, now - entry.sentNanos);
            } else if (entry.source.allowsResend() && client.hasSpace()) {
                client.send(entry.packet().asDuplicate());
                entry.sentNanos = now;
            }
        }
        boolean isIdle = inFlight.isEmpty() && lease.state.released.isEmpty();
        resendTimer = isIdle ? null : loop.after(Duration.ofNanos(ackWait - longestWait), this::resendOverdue);
    }

    void close() {
        isClosed = true;
        loop.cancel(resendTimer);
        hold(-bytes);
    }
}
