package dev.natsbroker.spring.client.pull;

import dev.natsbroker.spring.client.wire.PackedHeadReader.Head;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.AckType;
import io.nats.client.impl.NatsJetStreamMetaData;
import io.nats.client.impl.NatsMessage;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A message that came in a pack, and behaves like one that was delivered alone. Its ack subject and metadata are built on first use; threads
 * that race for that build equal ones.
 */
public final class PackedMessage extends NatsMessage {
    private static final long NO_DELAY = -1;

    private final PackOrigin origin;
    private final long pack;
    private final Numbers numbers;
    private @Nullable NatsJetStreamMetaData metaData;

    /** The numbers in the ack subject of a delivery. */
    record Numbers(long streamSequence, long consumerSequence, long timeNanos, long pending, int deliveries) {}

    PackedMessage(PackOrigin origin, long pack, Numbers numbers, Head head, byte[] payload) {
        super(payload);
        this.origin = origin;
        this.pack = pack;
        this.numbers = numbers;
        this.subject = head.subject();
        this.headers = head.headers();
        this.headerLen = head.headersLength();
        this.sid = origin.sid();
    }

    /** The stream sequence of any delivery; that of a packed one needs no parsing, like the next three. */
    public static long streamSequenceOf(Message message) {
        return message instanceof PackedMessage packed
                ? packed.numbers.streamSequence()
                : message.metaData().streamSequence();
    }

    /** The consumer sequence of any delivery. */
    public static long consumerSequenceOf(Message message) {
        return message instanceof PackedMessage packed
                ? packed.numbers.consumerSequence()
                : message.metaData().consumerSequence();
    }

    /** The delivery count of any delivery. */
    public static long deliveriesOf(Message message) {
        return message instanceof PackedMessage packed
                ? packed.numbers.deliveries()
                : message.metaData().deliveredCount();
    }

    /** The timestamp of any delivery's message. */
    public static long timeNanosOf(Message message) {
        return message instanceof PackedMessage packed
                ? packed.numbers.timeNanos()
                : Instant.EPOCH.until(message.metaData().timestamp(), ChronoUnit.NANOS);
    }

    long streamSequence() {
        return numbers.streamSequence();
    }

    /** The number of its pack among those of its origin. */
    long pack() {
        return pack;
    }

    /** Deliveries of the same origin can be acknowledged together. */
    public PackOrigin origin() {
        return origin;
    }

    /** Notes whether it is acknowledged together with others. */
    public void setAcknowledged(boolean acknowledged) {
        lastAck = acknowledged ? AckType.AckAck : null;
    }

    @Override
    public String getReplyTo() {
        String known = replyTo;
        if (known == null) {
            known = origin.ackSubject(numbers);
            replyTo = known;
        }
        return known;
    }

    @Override
    public NatsJetStreamMetaData metaData() {
        NatsJetStreamMetaData known = metaData;
        if (known == null) {
            known = new NatsJetStreamMetaData(this);
            metaData = known;
        }
        return known;
    }

    @Override
    public boolean isJetStream() {
        return true;
    }

    @Override
    public Connection getConnection() {
        return origin.connection();
    }

    @Override
    public Subscription getSubscription() {
        return origin.subscription();
    }

    @Override
    public long consumeByteCount() {
        return (long) subject.length() + getReplyTo().length() + headerLen + dataLen;
    }

    @Override
    public void ack() {
        reply(AckType.AckAck, NO_DELAY);
    }

    @Override
    public void ackSync(@Nullable Duration timeout) throws InterruptedException, TimeoutException {
        if (isOpen()) {
            if (timeout == null || timeout.isZero() || timeout.isNegative()) {
                throw new IllegalArgumentException("The timeout of an ack is " + timeout + ", must be positive");
            }
            origin.confirm(getReplyTo(), AckType.AckAck.bytes, timeout);
            lastAck = AckType.AckAck;
        }
    }

    @Override
    public void nak() {
        reply(AckType.AckNak, NO_DELAY);
    }

    @Override
    public void nakWithDelay(Duration delay) {
        reply(AckType.AckNak, delay.toNanos());
    }

    @Override
    public void nakWithDelay(long delayMillis) {
        reply(AckType.AckNak, TimeUnit.MILLISECONDS.toNanos(delayMillis));
    }

    @Override
    public void inProgress() {
        reply(AckType.AckProgress, NO_DELAY);
    }

    @Override
    public void term() {
        reply(AckType.AckTerm, NO_DELAY);
    }

    private void reply(AckType type, long delayNanos) {
        if (isOpen()) {
            origin.connection().publish(getReplyTo(), type.bodyBytes(delayNanos));
            lastAck = type;
        }
    }

    private boolean isOpen() {
        return lastAck == null || !lastAck.terminal;
    }

    @Override
    public String toString() {
        replyTo = getReplyTo(); // the superclass prints the field
        return super.toString();
    }
}
