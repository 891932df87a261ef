package dev.natsbroker.broker.jetstream.engine.legacy;

import dev.natsbroker.broker.jetstream.engine.storage.ConsumerDefinition;
import dev.natsbroker.broker.jetstream.engine.storage.StoppedConsumer;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.rules.DeadLetterRules;

/** Suspends a dead letter key that a release before 0.3.0 has stored without checking the permissions of whoever set it. */
public final class UncheckedKeys {
    private UncheckedKeys() {}

    /** Under release 0.3.0 a consumer with dead letters has an extended state. Without that, an earlier release has stored the key. */
    public static ConsumerDefinition suspend(StreamConfig stream, StoppedConsumer kept) {
        ConsumerDefinition definition = kept.definition();
        ConsumerConfig config = definition.config();
        if (kept.state().isExtended() || !DeadLetterRules.isDoubtful(stream, config)) {
            return definition;
        }
        ConsumerDefinition suspended = new ConsumerDefinition(
                definition.name(),
                definition.created(),
                config.toBuilder()
                        .metadata(DeadLetterRules.suspended(config.metadata()))
                        .build());
        kept.store().update(suspended.toBytes());
        return suspended;
    }
}
