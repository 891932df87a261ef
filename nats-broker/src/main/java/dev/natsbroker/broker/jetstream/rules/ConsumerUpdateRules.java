package dev.natsbroker.broker.jetstream.rules;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import java.util.function.Predicate;

/** Validates updates of a consumer. An update replaces the whole configuration, except for {@code pause_until}. */
public final class ConsumerUpdateRules {
    private ConsumerUpdateRules() {}

    /**
     * Returns the configuration after the update, or rejects the update.
     *
     * @param request prepared by {@link ConsumerConfigRules#forCreate}
     * @param hasInterest whether a subject has a subscriber in the account
     */
    public static ConsumerConfig forUpdate(ConsumerConfig old, ConsumerConfig request, Predicate<String> hasInterest) {
        ConsumerConfig config =
                ApiLevel.stored(request.toBuilder().pauseUntil(old.pauseUntil()).build());
        if (config.equals(old)) {
            return config;
        }
        checkFixed(old, config);
        checkDelivery(old, config, hasInterest);
        rejectChange(old.maxWaiting() != config.maxWaiting(), "max waiting");
        ConsumerConfigRules.checkBackoffLength(config);
        return config;
    }

    private static void checkFixed(ConsumerConfig old, ConsumerConfig config) {
        rejectChange(old.deliverPolicy() != config.deliverPolicy(), "deliver policy");
        rejectChange(old.memoryStorage() != config.memoryStorage(), "storage type");
        rejectChange(old.direct() != config.direct(), "direct");
        rejectChange(old.sourcing() != config.sourcing(), "sourcing");
        rejectChange(old.optStartSeq() != config.optStartSeq(), "start sequence");
        rejectChange(!java.util.Objects.equals(old.optStartTime(), config.optStartTime()), "start time");
        rejectChange(old.ackPolicy() != config.ackPolicy(), "ack policy");
        rejectChange(old.replayPolicy() != config.replayPolicy(), "replay policy");
        rejectChange(old.idleHeartbeatNanos() != config.idleHeartbeatNanos(), "heart beats");
        rejectChange(old.flowControl() != config.flowControl(), "flow control");
    }

    private static void checkDelivery(ConsumerConfig old, ConsumerConfig config, Predicate<String> hasInterest) {
        if (old.deliverSubject().equals(config.deliverSubject())) {
            return;
        }
        reject(!old.isPush(), "can not update pull consumer to push based");
        reject(!config.isPush(), "can not update push consumer to pull based");
        if (hasInterest.test(old.deliverSubject())) {
            throw JetStreamError.CONSUMER_NAME_EXIST.toException();
        }
    }

    private static void rejectChange(boolean isChanged, String what) {
        reject(isChanged, what + " can not be updated");
    }

    private static void reject(boolean isWrong, String text) {
        if (isWrong) {
            throw JetStreamError.CONSUMER_CREATE.toException(text);
        }
    }
}
