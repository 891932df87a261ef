package dev.natsbroker.broker.jetstream.store.file.metadata;

import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.DurableState;

/** Creates the empty state of a consumer that is found when a stream is opened, from the bytes of its configuration. */
@FunctionalInterface
public interface ConsumerStates {

    /** The states of real consumers. */
    ConsumerStates USUAL = (name, meta) -> new ConsumerState();
    /** Returns the initial state, to which the snapshot and effects are then applied. */
    DurableState newState(String name, byte[] meta);
}
