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
        MessageBatch parcel = current;
        if (parcel == null) {
            parcel = spare.getAndSet(null);
            if (parcel == null) {
                parcel = secondSpare.getAndSet(null);
            }
            if (parcel == null) {
                parcel = new MessageBatch(intake, this);
            }
            current = parcel;
        }
        return parcel;
    }

    /** Gives away the parcel that was filled, or null. */
    @Nullable
    MessageBatch close() {
        MessageBatch parcel = current;
        current = null;
        return parcel;
    }

    /** The lane has emptied a parcel, which can be filled again. */
    void giveBack(MessageBatch parcel) {
        if (!spare.compareAndSet(null, parcel)) {
            secondSpare.set(parcel);
        }
    }
}
