package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import java.util.Collection;

/**
 * Which messages a stream may remove because its consumers are done with them.
 *
 * @param copiedUpTo the last message that the consumer of a mirror or source has delivered
 */
record RetentionRule(Collection<ConsumerModel> consumers, long copiedUpTo) {
    boolean mayRemove(RetentionPolicy retention, long sequence, MessageView message) {
        return switch (retention) {
            case LIMITS -> false;
            case WORK_QUEUE ->
                sequence <= copiedUpTo || consumers.stream().anyMatch(each -> each.wasAcknowledged(sequence));
            case INTEREST -> consumers.stream().noneMatch(each -> each.needs(sequence, message));
        };
    }
}
