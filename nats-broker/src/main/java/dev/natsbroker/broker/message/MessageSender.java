package dev.natsbroker.broker.message;

import java.util.function.BooleanSupplier;

/** The publisher of a message, for reporting (audit advisories). Thread-safe. */
public interface MessageSender {
    /** The current details of the sender. */
    SenderInfo describe();

    /** The account of the sender. */
    default String account() {
        return describe().account();
    }

    /** The last measured round-trip time, 0 if there is none. */
    default long roundTripNanos() {
        return describe().roundTripNanos();
    }

    /** Whether the calling thread reads the sender's connection, and so may {@link #pause} it. */
    default boolean canPause() {
        return false;
    }

    /** Reads nothing more from the sender for {@code nanos} on the broker's clock. */
    default void pause(long nanos) {}

    /** Reads nothing more from the sender while {@code condition} is true, which is evaluated on the calling thread. */
    default void pauseWhile(BooleanSupplier condition) {}

    /** Runs a step that publishes its messages after their read, so that a full link still pauses it. Only if this thread {@link #canPause} it. */
    default void publishOutsideRead(Runnable step) {
        step.run();
    }

    /** The sender has asked this server to create a stream. Called on the thread that {@link #canPause} it. */
    default void streamRequested() {}

    /** JetStream has responded to such a request. */
    default void streamAnswered() {}
}
