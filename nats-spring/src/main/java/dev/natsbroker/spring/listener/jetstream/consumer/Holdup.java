package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.topology.BrokerMetadata;
import io.nats.client.Message;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Notices when nobody takes the messages that wait for another release, and whether they hold up others. The evidence is the oldest of them, which
 * keeps coming back. When it has done so for 30 seconds, that counts for all that are stored by then, or each would hold up its key for as long again.
 *
 * <p>Thread-safe if one thread at a time notes waiting messages.
 */
final class Holdup {
    private static final Duration TOLERATED = Duration.ofSeconds(30);

    /** With the times at which it came first and last. */
    private record Oldest(long sequence, String subject, long firstNanos, long lastNanos) {}

    private final NatsClock clock;

    /** Those that were given up on the present evidence. One that comes again was redriven, so its release may be back. */
    private final Set<Long> givenUp = new HashSet<>();

    private Instant untakenUpTo = Instant.MIN;
    private long evidenceExpires;
    private volatile @Nullable Oldest oldest;
    private volatile boolean holdsUpOthers;

    Holdup(NatsClock clock) {
        this.clock = clock;
    }

    /** An order by key has a limit of 1. */
    static boolean isOrdered(ConsumerConfiguration consumer) {
        return consumer.getMaxAckPending() == 1
                || BrokerMetadata.MAX_ACK_PENDING_PER_SUBJECT.inForce(consumer.getMetadata()) != null;
    }

    void noteConsumer(ConsumerInfo info) {
        Oldest known = oldest;
        if (known != null
                && (info.getNumAckPending() == 0
                        || info.getAckFloor().getStreamSequence() >= known.sequence
                        || clock.nanoTime() - known.lastNanos
                                > TOLERATED.plus(waited().multipliedBy(4)).toNanos())) {
            oldest = null;
        }
        long limit = info.getConsumerConfiguration().getMaxAckPending();
        // A busy consumer is full too, but not of messages that come again.
        boolean isFull = limit > 0
                && info.getNumAckPending() >= limit
                && (info.getRedelivered() * 2 >= limit
                        || info.getConsumerConfiguration().getMaxDeliver() > 0);
        holdsUpOthers = info.getNumPending() > 0 && (isFull || isOrdered(info.getConsumerConfiguration()));
    }

    void noteWaiting(Message message) {
        long sequence = message.metaData().streamSequence();
        long now = clock.nanoTime();
        Oldest known = oldest;
        if (known == null || sequence <= known.sequence) {
            long first = known != null && sequence == known.sequence ? known.firstNanos : now;
            oldest = new Oldest(sequence, message.getSubject(), first, now);
        }
    }

    /** Whether the message that was just noted is to become a dead letter. */
    boolean givesUp(Message message, ConsumerInfo info) {
        long sequence = message.metaData().streamSequence();
        Oldest known = oldest;
        if (blockingSubject() != null && known != null && known.sequence == sequence) {
            untakenUpTo = Objects.requireNonNullElse(
                            info.getTimestamp(), message.metaData().timestamp())
                    .toInstant();
            givenUp.clear();
        } else if (givenUp.contains(sequence) || clock.hasPassed(evidenceExpires)) {
            untakenUpTo = Instant.MIN;
        }
        if (!holdsUpOthers || message.metaData().timestamp().toInstant().isAfter(untakenUpTo)) {
            return false;
        }
        oldest = null;
        evidenceExpires = clock.deadlineAfter(TOLERATED);
        return givenUp.add(sequence);
    }

    Duration waited() {
        Oldest known = oldest;
        return Duration.ofNanos(known == null ? 0 : known.lastNanos - known.firstNanos);
    }

    /** Early enough for a {@link RollCall} to end within the tolerated time. */
    boolean isSuspected() {
        return holdsUpOthers && waited().compareTo(TOLERATED.dividedBy(3)) >= 0;
    }

    boolean holdsUpOthers() {
        return holdsUpOthers;
    }

    /** That of a message that nobody takes, if others are held up; otherwise null. */
    @Nullable
    String blockingSubject() {
        Oldest known = oldest;
        return known != null && holdsUpOthers && waited().compareTo(TOLERATED) >= 0 ? known.subject : null;
    }
}
