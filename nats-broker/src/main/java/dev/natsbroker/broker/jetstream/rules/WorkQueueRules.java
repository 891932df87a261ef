package dev.natsbroker.broker.jetstream.rules;

import static dev.natsbroker.broker.jetstream.rules.Rejections.rejectIf;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.DeliverPolicy;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.subject.SubjectSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Ensures that each message of a work queue belongs to at most one consumer. Consumers of mirrors and sources are exempt. */
public final class WorkQueueRules {
    private WorkQueueRules() {}

    /**
     * Rejects a new consumer that would share messages.
     *
     * @param others the configurations of the stream's consumers, at least of those whose filters overlap the new one's
     */
    public static void checkNew(ConsumerConfig config, StreamConfig stream, Collection<ConsumerConfig> others) {
        if (stream.retention() != RetentionPolicy.WORK_QUEUE || isInternal(config)) {
            return;
        }
        rejectIf(
                config.ackPolicy() != AckPolicy.EXPLICIT && config.ackPolicy() != AckPolicy.FLOW_CONTROL,
                JetStreamError.CONSUMER_WORK_QUEUE_REQUIRES_EXPLICIT_ACK);
        rejectIf(config.deliverPolicy() != DeliverPolicy.ALL, JetStreamError.CONSUMER_WORK_QUEUE_NOT_DELIVER_ALL);
        checkOverlap(config, others);
    }

    /**
     * Rejects an update that would share messages.
     *
     * @param others the configurations of all other consumers of the stream
     */
    public static void checkUpdate(ConsumerConfig config, StreamConfig stream, Collection<ConsumerConfig> others) {
        if (stream.retention() == RetentionPolicy.WORK_QUEUE && !isInternal(config)) {
            checkOverlap(config, others);
        }
    }

    private static void checkOverlap(ConsumerConfig config, Collection<ConsumerConfig> others) {
        if (others.stream().allMatch(WorkQueueRules::isInternal)) {
            return;
        }
        rejectIf(config.filters().isEmpty(), JetStreamError.CONSUMER_WORK_QUEUE_MULTIPLE_UNFILTERED);
        List<String> taken = new ArrayList<>();
        for (ConsumerConfig other : others) {
            if (!isInternal(other)) {
                rejectIf(other.filters().isEmpty(), JetStreamError.CONSUMER_WORK_QUEUE_NOT_UNIQUE);
                taken.addAll(other.filters());
            }
        }
        rejectIf(
                SubjectSet.of(config.filters()).overlaps(SubjectSet.of(taken)),
                JetStreamError.CONSUMER_WORK_QUEUE_NOT_UNIQUE);
    }

    private static boolean isInternal(ConsumerConfig config) {
        return config.direct() || config.sourcing();
    }
}
