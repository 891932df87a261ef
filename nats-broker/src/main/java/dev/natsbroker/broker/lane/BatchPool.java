package dev.natsbroker.broker.lane;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The reusable message batches of one publishing thread for one lane. Owned by that thread, except for {@link #giveBack} and {@link #dropSpares}. */
final class BatchPool {
    private final LaneIntake intake;
    private @Nullable MessageBatch current;
    private final AtomicReference<@Nullable MessageBatch> spare = new AtomicReference<>();
    /** A lane on another thread returns several batches at a time, and a new batch would have to grow again. */
    private final AtomicReference<@Nullable MessageBatch> secondSpare = new AtomicReference<>();

    BatchPool(LaneIntake intake) {
        this.intake = intake;
    }

    /** Whether no batch is being filled. */
    boolean isClear() {
        return current == null;
    }

    /** The batch that is being filled, or a new one. */
    MessageBatch open() {
        MessageBatch messageBatch = current;
        if (messageBatch == null) {
            messageBatch = spare.getAndSet(null);
            if (messageBatch == null) {
                messageBatch = secondSpare.getAndSet(null);
            }
            if (messageBatch == null) {
                messageBatch = new MessageBatch(intake, this);
            }
            current = messageBatch;
        }
        return messageBatch;
    }

    /** Detaches and returns the batch that was being filled, or null. */
    @Nullable
    MessageBatch close() {
        MessageBatch messageBatch = current;
        current = null;
        return messageBatch;
    }

    /** Returns a batch that the lane has drained, for reuse. */
    void giveBack(MessageBatch messageBatch) {
        if (!spare.compareAndSet(null, messageBatch)) {
            drop(secondSpare.getAndSet(messageBatch));
        }
    }

    /** Leaves the spare batches to the garbage collector. */
    void dropSpares() {
        drop(spare.getAndSet(null));
        drop(secondSpare.getAndSet(null));
    }

    private static void drop(@Nullable MessageBatch messageBatch) {
        if (messageBatch != null) {
            messageBatch.drop();
        }
    }
}
