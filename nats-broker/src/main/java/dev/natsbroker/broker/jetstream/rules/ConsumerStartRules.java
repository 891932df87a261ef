package dev.natsbroker.broker.jetstream.rules;

import static dev.natsbroker.broker.jetstream.rules.Rejections.rejectIf;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.DeliverPolicy;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;

/** Validates a consumer's filters and start position. */
final class ConsumerStartRules {
    private ConsumerStartRules() {}

    /** @param covered the first filter that another one covers, or -1 */
    static void check(ConsumerConfig config, int covered) {
        checkFilters(config, covered);
        checkStart(config);
    }

    private static void checkFilters(ConsumerConfig config, int covered) {
        String only = config.filterSubject();
        rejectIf(
                !only.isEmpty() && !config.filterSubjects().isEmpty(),
                JetStreamError.CONSUMER_DUPLICATE_FILTER_SUBJECTS);
        rejectIf(!only.isEmpty() && !Subjects.isValid(only), "invalid subject");
        rejectIf(config.filterSubjects().contains(""), JetStreamError.CONSUMER_EMPTY_FILTER);
        List<String> filters = config.filters();
        for (int i = 0; i < filters.size(); i++) {
            rejectIf(!Subjects.isValid(filters.get(i)), "invalid subject");
            rejectIf(i == covered, JetStreamError.CONSUMER_OVERLAPPING_SUBJECT_FILTERS);
        }
    }

    private static void checkStart(ConsumerConfig config) {
        String policy = config.deliverPolicy().wireName().replace('_', ' ');
        boolean hasSequence = config.optStartSeq() != 0;
        boolean hasTime = config.optStartTime() != null;
        switch (config.deliverPolicy()) {
            case BY_START_SEQUENCE -> {
                rejectMissing(!hasSequence, policy, "start sequence");
                rejectSet(hasTime, policy, "time");
            }
            case BY_START_TIME -> {
                rejectMissing(!hasTime, policy, "start time");
                rejectSet(hasSequence, policy, "start sequence");
            }
            default -> {
                rejectSet(hasSequence, policy, "sequence");
                rejectSet(hasTime, policy, "time");
                rejectMissing(
                        config.deliverPolicy() == DeliverPolicy.LAST_PER_SUBJECT
                                && config.filters().isEmpty(),
                        policy,
                        "filter subject");
            }
        }
    }

    private static void rejectSet(boolean isSet, String policy, String start) {
        if (isSet) {
            throw JetStreamError.CONSUMER_INVALID_POLICY.toException(
                    "consumer delivery policy is deliver " + policy + ", but optional start " + start + " is also set");
        }
    }

    private static void rejectMissing(boolean isMissing, String policy, String what) {
        if (isMissing) {
            throw JetStreamError.CONSUMER_INVALID_POLICY.toException(
                    "consumer delivery policy is deliver " + policy + ", but optional " + what + " is not set");
        }
    }
}
