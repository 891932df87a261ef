package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.ConsumerStore;

/**
 * A consumer that does not run.
 *
 * @param definition what it is
 * @param state how far it has come
 * @param store where it logs its changes
 */
public record KeptConsumer(ConsumerDefinition definition, ConsumerState state, ConsumerStore store) {}
