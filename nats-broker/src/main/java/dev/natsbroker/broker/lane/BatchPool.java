package dev.natsbroker.broker.lane;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Where one publishing thread fills its parcels for a lane. Owned by that thread, but for {@link #giveBack}. */
final class BatchPool {
    private final LaneIntake intake;
    private @Nullable MessageBatch current;
    private final AtomicReference<@Nullable MessageBatch> spare = new AtomicReference<>();
    /** A lane on another thread gives parcels back several at a time, and a new one would have to grow again. */
    private final AtomicReference<@Nullable MessageBatch> secondSpare = new AtomicReference<>();

    BatchPool(LaneIntake intake) {
        this.intake = intake;
    }

    /** Whether no parcel is being filled. */
    boolean isClear() {
        return current == null;
    }

    /** The parcel that is being filled, or a new one. */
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

    /** Gives away the parcel that was filled, or null. */
    @Nullable
    MessageBatch close() {
        MessageBatch messageBatch = current;
        current = null;
        return messageBatch;
    }

    /** The lane has emptied a parcel, which can be filled again. */
    void giveBack(MessageBatch messageBatch) {
        if (!spare.compareAndSet(null, messageBatch)) {
            secondSpare.set(messageBatch);
        }
    }
}
