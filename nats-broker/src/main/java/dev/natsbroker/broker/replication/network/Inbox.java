package dev.natsbroker.broker.replication.network;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.replication.PeerNetwork;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/** Dispatches messages from other servers to the receivers of their topics, on the event loop that read them. Thread-safe. */
final class Inbox implements MessageSink {
    private static final int INCOMPLETE_BYTES_MAX = 256 << 20;

    private final Map<String, PeerNetwork.Receiver> receivers = new ConcurrentHashMap<>();
    private final Reassembly reassembly = new Reassembly(INCOMPLETE_BYTES_MAX);
    private final ServerLog log;

    Inbox(ServerLog log) {
        this.log = log;
    }

    Runnable listen(String topic, PeerNetwork.Receiver receiver) {
        receivers.put(topic, receiver);
        return () -> receivers.remove(topic, receiver);
    }

    @Override
    public boolean deliver(Message message, Subscription subscription, DeliveryBatch batch) {
        int address = subscription.subject().length - 1;
        String topic = new String(
                message.subjectBuffer(),
                message.subjectOffset() + address,
                message.subjectLength() - address,
                US_ASCII);
        PeerNetwork.Receiver receiver = receivers.get(topic);
        boolean isOfClient = message.origin() != null;
        if (receiver == null || isOfClient || message.isShownAsAnother()) {
            return false;
        }
        try {
            pass(ByteBuffer.wrap(message.buffer(), message.bodyOffset(), message.bodyLength()), receiver);
        } catch (RuntimeException e) { // includes failures of the receiver, which must not close the route
            String text = "JetStream cluster dropped a message of another server for '" + topic + "': "
                    + Objects.requireNonNullElse(e.getMessage(), e.toString())
                    + ". Check that all servers run the same version";
            log.refused(Level.WARN, RefusalCause.REPLICATION_DROPPED.of(text));
        }
        return true;
    }

    private void pass(ByteBuffer body, PeerNetwork.Receiver receiver) {
        Fragment head = Fragment.read(body);
        byte[] whole = reassembly.add(head, body);
        if (whole != null) {
            receiver.receive(head.from(), whole);
        }
    }

    @Override
    public boolean isInternal() {
        return true;
    }
}
