package dev.natsbroker.spring.listener.jetstream.partition;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.client.pull.PackedMessage;
import dev.natsbroker.spring.listener.jetstream.answer.Counters;
import dev.natsbroker.spring.listener.jetstream.answer.FailedMessages;
import dev.natsbroker.spring.listener.jetstream.consumer.ListenerConsumer;
import dev.natsbroker.spring.partition.Partitioning;
import io.nats.client.Message;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Finds the messages of a partition that belong to another one. A stream accepts them, for example from a mapping with another count. Thread-safe. */
public final class PartitionCheck {
    private static final Logger log = OneLineLogger.of(PartitionCheck.class);
    private static final long LOG_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

    /** The server adds it to a redriven message of a partition. */
    private static final String REDRIVEN = "Nats-Dead-Letter-Redriven";

    private final String listener;
    private final Partitioning stream;
    private final int number;
    private final boolean isAcknowledged;
    private final boolean isOrderedByKey;
    private final boolean hasDeadLetters;
    private final Counters counters;
    private final AtomicLong loggedNanos;
    private final NatsClock clock;
    private volatile boolean keepsOrder;
    private volatile @Nullable Holdup holdup;

    /** A message that was failed and cannot become a dead letter. It comes again after {@link FailedMessages#KEPT_DELAY}. */
    private record Holdup(String text, long nanos) {}

    public PartitionCheck(PartitionRules rules, Counters counters, NatsClock clock, Partitioning stream, int number) {
        this.clock = clock;
        this.loggedNanos = new AtomicLong(clock.nanoTime() - LOG_INTERVAL_NANOS);
        ListenerConsumer consumer = rules.consumer();
        this.listener = rules.listener();
        this.stream = stream;
        this.number = number;
        this.counters = counters;
        // Without acknowledgements no redrive could return the message.
        this.isAcknowledged = consumer.ackPolicy() != AckPolicy.None;
        this.hasDeadLetters = rules.deadLetterSubject() != null;
        this.isOrderedByKey = consumer.orderByKey() || consumer.orderByToken() != null;
    }

    /** Called before the consumer's first message. Its limit may come from a declaration or an operator. */
    public void use(ConsumerConfiguration consumer) {
        keepsOrder = isAcknowledged && (isOrderedByKey || consumer.getMaxAckPending() == 1);
    }

    /** Whether {@link #objectionTo} would find nothing. */
    public boolean isInPlace(Message message) {
        String key = keyOf(message);
        return key == null || isInPlace(key);
    }

    private boolean isInPlace(String key) {
        return stream.history().isOrWasIn(stream.partitionOf(key), number);
    }

    private @Nullable String keyOf(Message message) {
        return stream.keyOf(message.getSubject(), stream.keyName() == null ? message.getHeaders() : null);
    }

    /** Reports a message that is in the wrong partition, and returns why it must fail if the listener keeps an order; otherwise null. */
    @Nullable
    public String objectionTo(Message message) {
        String key = keyOf(message);
        if (key == null || isInPlace(key) || isRedriven(message) || isGarbled(key, message)) {
            return null;
        }
        String partition = stream.streamOf(number);
        long count = counters.misplaced.merge(partition, 1L, Long::sum);
        String text =
                "Message " + PackedMessage.streamSequenceOf(message) + " on '" + message.getSubject() + "' is in '"
                        + partition + "', but its key belongs to '" + stream.streamOf(stream.partitionOf(key))
                        + "'; correct the publisher or the server's mapping, because the stream has " + stream;
        long before = loggedNanos.get();
        long now = clock.nanoTime();
        if (now - before >= LOG_INTERVAL_NANOS && loggedNanos.compareAndSet(before, now)) {
            log.error(
                    "Listener '{}' {} a message in the wrong partition ({} there so far). {}",
                    listener,
                    keepsOrder ? "fails" : "handles",
                    count,
                    text);
        }
        if (keepsOrder && !hasDeadLetters) {
            holdup = new Holdup(text, now);
        }
        return keepsOrder ? text : null;
    }

    /** Why later messages of the partition may be held up; null if they are not. */
    @Nullable
    public String problem() {
        Holdup last = holdup;
        return last != null
                        && clock.nanoTime() - last.nanos
                                < FailedMessages.KEPT_DELAY.multipliedBy(2).toNanos()
                ? last.text
                        + ". It holds up later messages until it is deleted, or the listener gets a dead letter subject"
                : null;
    }

    /** Whether the bytes that the server has hashed are unknown: they are no UTF-8, or the connection has widened each with its sign. */
    private static boolean isGarbled(String key, Message message) {
        boolean decodes = message.getConnection().getOptions().supportUTF8Subjects();
        return key.chars().anyMatch(c -> decodes ? c == 0xFFFD : c >= 0xFF80);
    }

    /** Whoever redrives such a message has decided that it is handled out of its order. */
    private boolean isRedriven(Message message) {
        Headers headers = message.getHeaders();
        return headers != null
                && (stream.streamOf(number) + "/" + PackedMessage.streamSequenceOf(message))
                        .equals(headers.getFirst(REDRIVEN));
    }
}
