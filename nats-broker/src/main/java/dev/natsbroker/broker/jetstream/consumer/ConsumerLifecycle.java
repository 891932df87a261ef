package dev.natsbroker.broker.jetstream.consumer;

/** Manages the lifecycle of consumers; implemented by the registry. */
@FunctionalInterface
public interface ConsumerLifecycle {
    /** Requests the deletion of {@code consumer}, which has exceeded its inactive threshold. Called on the lane. */
    void inactive(Consumer consumer);
}
