package dev.natsbroker.broker.message;

/** Collects what one thread delivers in a batch, and sends it on when the thread ends the batch. */
public interface BatchedOutput {
    /** Sends on what was collected since the last flush of {@code batch}. Called on the thread that owns {@code batch}. */
    void flush(DeliveryBatch batch);

    /** Whether this receiver keeps up so well that {@code batch} may collect another read's worth for it before the flush. */
    default boolean keepsUp(DeliveryBatch batch) {
        return false;
    }
}
