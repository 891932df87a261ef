package dev.natsbroker.broker.jetstream.store.file.metadata;

import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.DurableState;

/** Makes the empty state of a consumer that is found when a stream is opened, from the bytes of its configuration. */
@FunctionalInterface
public interface ConsumerStates {

    /** The states of real consumers. */
    ConsumerStates USUAL = (name, meta) -> new ConsumerState();
    /** The state before anything was delivered; snapshot and effects are applied to it then. */
    DurableState newState(String name, byte[] meta);
}
