package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.topology.BrokerMetadata;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports messages that wait for another release, and notices when they hold up the listener's own. Thread-safe. */
final class Holdup {
    private static final Logger log = LoggerFactory.getLogger(Holdup.class);
    private static final Duration TOLERATED = Duration.ofSeconds(30);
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(5);

    private final String consumer;
    private final ReentrantLock lock = new ReentrantLock();
    private final NatsClock clock;

    /** That of a message that has waited since the ack floor last moved; null if none has. */
    private @Nullable String subject;

    private long ackFloor;
    private long toleratedUntil;
    private long logDue;
    private boolean isBlocking;

    Holdup(String consumer, NatsClock clock) {
        this.consumer = consumer;
        this.clock = clock;
        this.logDue = clock.nanoTime();
    }

    void noteConsumer(ConsumerInfo info) {
        lock.lock();
        try {
            if (info.getAckFloor().getStreamSequence() != ackFloor || info.getNumAckPending() == 0) {
                ackFloor = info.getAckFloor().getStreamSequence();
                subject = null;
            }
            ConsumerConfiguration limits = info.getConsumerConfiguration();
            // An order by key has a limit of 1.
            boolean isFull = limits.getMaxAckPending() > 0 && info.getNumAckPending() >= limits.getMaxAckPending();
            boolean isOrdered = BrokerMetadata.MAX_ACK_PENDING_PER_SUBJECT.inForce(limits.getMetadata()) != null;
            isBlocking = subject != null && clock.hasPassed(toleratedUntil) && (isFull || isOrdered);
        } finally {
            lock.unlock();
        }
    }

    void noteWaiting(String waiting) {
        lock.lock();
        try {
            if (subject == null) {
                subject = waiting;
                toleratedUntil = clock.deadlineAfter(TOLERATED);
            }
            if (clock.hasPassed(logDue)) {
                logDue = clock.deadlineAfter(LOG_INTERVAL);
                log.warn("{}", describe(""));
            }
        } finally {
            lock.unlock();
        }
    }

    @Nullable
    String problem() {
        lock.lock();
        try {
            return isBlocking ? describe(", and hold up later ones") : null;
        } finally {
            lock.unlock();
        }
    }

    private String describe(String effect) {
        return "Messages of the " + consumer + ", as on '" + subject
                + "', wait for a release that has a method for them" + effect
                + ". Start that release; or, to give them up, start once with the listener's provision set to overwrite";
    }
}
