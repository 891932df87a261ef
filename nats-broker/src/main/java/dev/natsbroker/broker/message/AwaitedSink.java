package dev.natsbroker.broker.message;

import java.util.concurrent.Executor;

/** Represents a receiver that may be without subscriptions for a moment, such as a stream during an election. Thread-safe. */
public interface AwaitedSink extends MessageSink {

    /** Whether the receiver is expected to subscribe soon. */
    boolean isAwaited();

    /** Whether publishers are slowed down before the space for waiting messages runs out. */
    default boolean stallsPublishers() {
        return false;
    }

    /** The time on the receiver's monotonic clock. */
    long nanoTime();

    /** How long a message waits; less if it is a client's request, which is to get its response before the client's own timeout. */
    long waitNanos(boolean isRequest);

    /** Passes {@code task} to {@code thread} when it is time to look for the receiver again. */
    void retryLater(Executor thread, Runnable task);

    /** Counts a message that has not reached the receiver, and no longer waits for it. */
    void missed(Message message);

    /** {@inheritDoc} Not used: the messages go to the receiver's own subscriptions. */
    @Override
    default boolean deliver(Message message, Subscription subscription, DeliveryBatch batch) {
        return false;
    }
}
