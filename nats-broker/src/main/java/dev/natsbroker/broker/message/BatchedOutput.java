package dev.natsbroker.broker.message;

/** Buffers one thread's deliveries during a batch, and sends them when the thread ends the batch. */
public interface BatchedOutput {
    /** Sends the deliveries buffered since the last flush of {@code batch}. Called on the thread that owns {@code batch}. */
    void flush(DeliveryBatch batch);

    /** Whether this receiver keeps up so well that {@code batch} may collect another read's worth for it before the flush. */
    default boolean keepsUp(DeliveryBatch batch) {
        return false;
    }
}
