package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.client.ConfigurationWriter;
import dev.natsbroker.spring.client.ConfigurationWriter.Step;
import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.topology.Provision;
import dev.natsbroker.spring.topology.SkippedMessages;
import dev.natsbroker.spring.topology.SubjectFilters;
import io.nats.client.JetStreamApiException;
import io.nats.client.api.ConsumerInfo;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a listener has seen of its consumer's filter, and so which messages the consumer has skipped while it lacked a subject. Thread-safe. */
final class FilterHistory {
    private static final Logger log = LoggerFactory.getLogger(FilterHistory.class);

    private final ListenerConsumer listener;

    /** Up to which sequence it has skipped nothing, and what it has lacked since; null if it was never seen with all subjects of the listener. */
    private final AtomicReference<@Nullable SkippedMessages> seen = new AtomicReference<>();

    FilterHistory(ListenerConsumer listener) {
        this.listener = listener;
    }

    /** Notes the state of the consumer, and returns what it has yet to deliver of lost subjects; null if nothing. */
    @Nullable
    SkippedMessages lossIn(ConsumerInfo info) {
        SkippedMessages now = seen.updateAndGet(last -> next(last, info));
        return now == null || now.subjects().isEmpty() ? null : now;
    }

    private @Nullable SkippedMessages next(@Nullable SkippedMessages last, ConsumerInfo info) {
        Set<String> lost = new TreeSet<>(missingIn(info));
        lost.addAll(last == null ? List.of() : last.subjects()); // they may be given back one by one
        if (!lost.isEmpty()) {
            return last == null ? null : new SkippedMessages(List.copyOf(lost), last.after());
        }
        // Another listener's reset discards what is unacknowledged. The floor is reported as 0 before the first ack.
        long settled = (info.getNumAckPending() == 0 ? info.getDelivered() : info.getAckFloor()).getStreamSequence();
        boolean isUnknown = settled == 0
                && last != null
                && last.after() <= info.getDelivered().getStreamSequence();
        return isUnknown ? last : new SkippedMessages(List.of(), settled);
    }

    /** Called when the consumer was created again. */
    void forget() {
        seen.set(null);
    }

    /**
     * Sends an update that gives the consumer the listener's subjects, and remembers the messages that it has not gone back for.
     *
     * @param from the sequence from which it is to deliver them, which {@code update} is given; 0 for its position
     */
    ConsumerInfo addSubjects(ConsumerInfo present, long from, Step<Long, ConsumerInfo> update)
            throws IOException, JetStreamApiException {
        SkippedMessages loss = lossIn(present);
        List<String> missing = missingIn(present);
        long after = from > 0 ? from - 1 : present.getDelivered().getStreamSequence();
        // If it fails, the application runs and may publish the new subjects.
        SkippedMessages owed = loss == null ? new SkippedMessages(missing, after) : loss;
        seen.set(owed);
        try {
            ConsumerInfo updated = update.apply(from);
            if (from == 0 || (ConfigurationWriter.isRewound(updated) && missing.containsAll(owed.subjects()))) {
                seen.set(new SkippedMessages(List.of(), after));
            }
            String start = from > 0
                    ? "sequence " + from + " on, which can repeat other messages"
                    : "its present position on; to handle their earlier messages, replay the listener";
            log.warn("The {} gets the subjects {} from {}", listener.describe(), missing, start);
            return updated;
        } catch (JetStreamApiException e) {
            if (e.getApiErrorCode() == ErrorCodes.OUTDATED_REVISION) {
                seen.set(loss);
            }
            throw e;
        }
    }

    /** Has the skipped messages delivered; fails if the consumer still lacks a subject that it has lost. */
    void catchUp(ConsumerInfo info, Consumer<SkippedMessages> delivery) {
        SkippedMessages owed = lossIn(info);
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
        log.warn("The {} goes back for the messages of {} that it has skipped", listener.describe(), owed.subjects());
        delivery.accept(owed);
        // Another release may take the subjects away again before their messages are delivered.
        seen.set(new SkippedMessages(List.of(), owed.after()));
    }

    /** A listener that names no subjects and leaves its consumer to others takes whatever that has. */
    List<String> missingIn(ConsumerInfo info) {
        boolean takesAny = listener.provision() == Provision.NONE
                && listener.filterSubjects().isEmpty();
        return takesAny ? List.of() : listener.subjects().outside(SubjectFilters.of(info.getConsumerConfiguration()));
    }
}
