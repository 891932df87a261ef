package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;

/**
 * Receives all API subjects except pull requests and direct gets: streams and consumers subscribe to those themselves, so that the requester
 * gets "no responders" if none does. Thread-safe.
 */
final class ApiSink implements MessageSink {
    private static final byte[] PULLS = bytes("$JS.API.CONSUMER.MSG.NEXT.");
    private static final byte[] DIRECT_GETS = bytes("$JS.API.DIRECT.GET.");

    private final MessageSink next;
    private final boolean isAnnounced;

    /** @param isAnnounced whether other servers forward their clients' requests here; false if all would send the same response */
    ApiSink(MessageSink next, boolean isAnnounced) {
        this.next = next;
        this.isAnnounced = isAnnounced;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public boolean deliver(Message message, Subscription subscription, DeliveryBatch batch) {
        return !begins(message, PULLS) && !begins(message, DIRECT_GETS) && next.deliver(message, subscription, batch);
    }

    @Override
    public boolean isAnnounced() {
        return isAnnounced;
    }

    @Override
    public boolean isInternal() {
        return true;
    }

    private static boolean begins(Message message, byte[] prefix) {
        return message.shownLength() >= prefix.length
                && Subjects.equal(prefix, 0, message.shownBuffer(), message.shownOffset(), prefix.length);
    }
}
