package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.topology.Provision;
import dev.natsbroker.spring.topology.SkippedMessages;
import dev.natsbroker.spring.topology.SubjectFilters;
import dev.natsbroker.spring.topology.TopologyException;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.RetentionPolicy;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a listener has seen of its consumer's filter, and so which messages the consumer has skipped while it lacked a subject. Thread-safe. */
final class FilterHistory {
    private static final Logger log = LoggerFactory.getLogger(FilterHistory.class);

    private final ListenerConsumer listener;
    private final ReentrantLock lock = new ReentrantLock();

    /** The stream sequence up to which the consumer has skipped nothing; null if it was never seen with all subjects of the listener. */
    private volatile @Nullable Long intact;

    private volatile @Nullable SkippedMessages skipped;

    /** What the consumer skips if the first update fails, while the application runs and may publish its new subjects. */
    private volatile @Nullable SkippedMessages sinceFirstUpdate;

    /** The filter at the last look. Guarded by the lock. */
    private @Nullable SubjectFilters seen;

    FilterHistory(ListenerConsumer listener) {
        this.listener = listener;
    }

    /** Notes the state of the consumer, and returns whether it has lost a subject whose messages it has yet to deliver. */
    boolean hasLoss(ConsumerInfo info) {
        lock.lock();
        try {
            List<String> missing = missingIn(info);
            Long last = intact;
            boolean hasNarrowed = noteFilter(info);
            if (skipped == null && missing.isEmpty()) {
                // Another listener may be about to go back, and a reset of this one must not pass that position.
                intact =
                        last != null && hasNarrowed ? last : info.getDelivered().getStreamSequence();
            } else if (last != null && !missing.isEmpty()) {
                skipped = new SkippedMessages(withThoseOwed(missing), last);
            }
            return skipped != null;
        } finally {
            lock.unlock();
        }
    }

    /** Lost subjects may be given back one by one. */
    private List<String> withThoseOwed(List<String> missing) {
        SkippedMessages owed = skipped;
        return owed == null
                ? missing
                : Stream.concat(owed.subjects().stream(), missing.stream())
                        .distinct()
                        .toList();
    }

    /** Returns whether the consumer has lost a subject since the last look, whoever needs it. */
    private boolean noteFilter(ConsumerInfo info) {
        SubjectFilters before = seen;
        SubjectFilters now = SubjectFilters.of(info.getConsumerConfiguration());
        seen = now;
        return before != null && !now.covers(before);
    }

    /** Called when the consumer was created again. */
    void forget() {
        lock.lock();
        try {
            intact = null;
            sinceFirstUpdate = null;
            skipped = null;
        } finally {
            lock.unlock();
        }
    }

    /** Called before an update gives the consumer the listener's subjects. */
    void beforeUpdate(JetStreamManagement jetStream, ConsumerInfo info, boolean overwrites)
            throws IOException, JetStreamApiException {
        List<String> missing = missingIn(info);
        if (missing.isEmpty() || hasLoss(info)) {
            return;
        }
        if (isWorkQueue(jetStream, listener.stream())) {
            skipped = new SkippedMessages(missing, 0); // it has no handled messages that could be repeated
            return;
        }
        if (!overwrites) {
            SkippedMessages.requireNone(jetStream, info, listener.subjects());
        }
        if (sinceFirstUpdate != null) {
            skipped = sinceFirstUpdate;
            return;
        }
        sinceFirstUpdate = new SkippedMessages(missing, info.getDelivered().getStreamSequence());
        log.warn(
                "The {} gets the subjects {} from its present position on; to handle their earlier messages, replay the listener",
                listener.describe(),
                missing);
    }

    static boolean isWorkQueue(JetStreamManagement jetStream, String stream) throws IOException, JetStreamApiException {
        return jetStream.getStreamInfo(stream).getConfiguration().getRetentionPolicy() == RetentionPolicy.WorkQueue;
    }

    /** Has the skipped messages delivered; fails if the consumer still lacks a subject that it has lost. */
    void catchUp(JetStreamManagement jetStream, ConsumerInfo info) {
        SkippedMessages owed = hasLoss(info) ? skipped : null;
        if (owed == null) {
            return;
        }
        if (!missingIn(info).isEmpty()) {
            throw new JetStreamException(
                    "The " + listener.describe() + " has lost the subjects " + missingIn(info)
                            + "; give them back, or restart the listener to go on without them",
                    0,
                    null);
        }
        try {
            owed.deliver(jetStream, info, listener.subjects());
        } catch (TopologyException e) {
            if (intact != null) {
                throw e;
            }
            log.warn("{}", e.getMessage()); // they are older than the listener's subjects, and stay in their stream
        }
        // Another release may take the subjects away again before their messages are delivered.
        intact = owed.after();
        skipped = null;
    }

    /** A listener that names no subjects and leaves its consumer to others takes whatever that has. */
    private List<String> missingIn(ConsumerInfo info) {
        return listener.provision() == Provision.NONE
                        && listener.filterSubjects().isEmpty()
                ? List.of()
                : listener.subjects().outside(SubjectFilters.of(info.getConsumerConfiguration()));
    }
}
