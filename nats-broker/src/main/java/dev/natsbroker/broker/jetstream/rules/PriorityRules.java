package dev.natsbroker.broker.jetstream.rules;

import static dev.natsbroker.broker.jetstream.rules.Rejections.rejectIf;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.PriorityPolicy;
import java.util.regex.Pattern;

/** Validates the combination of a consumer's priority policy, groups and timeout. */
public final class PriorityRules {
    private static final Pattern GROUP_NAME = Pattern.compile("[a-zA-Z0-9/_=-]{1,16}");

    private PriorityRules() {}

    static void check(ConsumerConfig config) {
        if (config.priorityPolicy() == PriorityPolicy.NONE) {
            rejectIf(!config.priorityGroups().isEmpty(), JetStreamError.CONSUMER_PRIORITY_GROUP_WITH_POLICY_NONE);
            rejectIf(config.priorityTimeoutNanos() > 0, JetStreamError.CONSUMER_PINNED_TTL_WITHOUT_PRIORITY_POLICY);
            return;
        }
        rejectIf(config.isPush(), JetStreamError.CONSUMER_PUSH_WITH_PRIORITY_GROUP);
        rejectIf(config.priorityGroups().isEmpty(), JetStreamError.CONSUMER_PRIORITY_POLICY_WITHOUT_GROUP);
        for (String group : config.priorityGroups()) {
            rejectIf(group.isEmpty(), JetStreamError.CONSUMER_EMPTY_GROUP_NAME);
            requireGroupName(group);
        }
    }

    /** Fails unless a priority group may have this name. */
    public static void requireGroupName(String group) {
        rejectIf(!GROUP_NAME.matcher(group).matches(), JetStreamError.CONSUMER_INVALID_GROUP_NAME);
    }
}
