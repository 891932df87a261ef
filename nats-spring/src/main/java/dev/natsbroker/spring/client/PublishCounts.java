package dev.natsbroker.spring.client;

import dev.natsbroker.spring.NatsScheduler;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and logs what happens to the publishes of a connection, and its successors, that their callers may not look at. Thread-safe. */
public final class PublishCounts {
    private static final Logger log = LoggerFactory.getLogger(Producer.class);
    private static final long BETWEEN_WARNINGS = Duration.ofSeconds(10).toNanos();

    private final String connection;
    private final Counter duplicates = new Counter();
    private final Counter failures = new Counter();
    private final AtomicLong blockingFailures = new AtomicLong();
    private final AtomicLong repeats = new AtomicLong();

    public PublishCounts(String connection) {
        this.connection = connection;
    }

    /** Publishes that a stream has dropped at their first attempt, because it has a message with their id. */
    public long duplicates() {
        return duplicates.count.get();
    }

    /** Publishes that have ended without an acknowledgement. */
    public long failures() {
        return failures.count.get() + blockingFailures.get();
    }

    /** Attempts after the first. */
    public long repeats() {
        return repeats.get();
    }

    void repeated() {
        repeats.incrementAndGet();
    }

    void ended(PendingPublish publish, PublishOutcome outcome, NatsScheduler clock) {
        if (outcome instanceof PublishOutcome.Stored stored && stored.ack().isDuplicate()) {
            duplicate(publish, stored.ack(), clock.nanoTime());
        } else if (outcome instanceof PublishFailure failure) {
            failed(publish, failure, clock.nanoTime());
        }
    }

    private void duplicate(PendingPublish publish, PublishAck ack, long now) {
        boolean mayBeOwnRepeat = publish.message().isRepeat() || publish.wasSentInDoubt();
        Headers headers = publish.message().headers();
        if (!mayBeOwnRepeat && duplicates.countAndIsDue(now)) {
            log.warn(
                    "NATS connection '{}': the message to '{}' was not stored, because message {} of stream '{}' has the same Nats-Msg-Id '{}'."
                            + " If it is no repeat, give it an id of its own. Duplicates so far: {}",
                    connection,
                    publish.subject(),
                    ack.getSeqno(),
                    ack.getStream(),
                    headers == null ? "" : headers.getFirst(NatsJetStreamConstants.MSG_ID_HDR),
                    duplicates());
        }
    }

    /** A caller that waits for the outcome reports it in its own way. */
    private void failed(PendingPublish publish, PublishFailure failure, long now) {
        if (publish.call().continuations() == null) {
            blockingFailures.incrementAndGet();
        } else if (failures.countAndIsDue(now)) {
            log.warn(
                    "NATS connection '{}': the asynchronous publish to '{}' has failed: {}.{} Failed publishes so far: {}",
                    connection,
                    publish.subject(),
                    failure.why(),
                    failure.chain() == null
                            ? ""
                            : " Later messages with its key fail too, until the application has seen that.",
                    failures());
        }
    }

    private static final class Counter {
        private final AtomicLong count = new AtomicLong();
        private volatile long lastWarning;

        /** Returns whether to warn. */
        boolean countAndIsDue(long now) {
            boolean isDue = count.incrementAndGet() == 1 || now - lastWarning >= BETWEEN_WARNINGS;
            if (isDue) {
                lastWarning = now;
            }
            return isDue;
        }
    }
}
