package dev.natsbroker.broker.lane;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Where one publishing thread fills its parcels for a lane. Owned by that thread, but for {@link #giveBack}. */
final class Desk {
    private final LaneIntake intake;
    private @Nullable Parcel current;
    private final AtomicReference<@Nullable Parcel> spare = new AtomicReference<>();
    /** A lane on another thread gives parcels back several at a time, and a new one would have to grow again. */
    private final AtomicReference<@Nullable Parcel> secondSpare = new AtomicReference<>();

    Desk(LaneIntake intake) {
        this.intake = intake;
    }

    /** Whether no parcel is being filled. */
    boolean isClear() {
        return current == null;
    }

    /** The parcel that is being filled, or a new one. */
    Parcel open() {
        Parcel parcel = current;
        if (parcel == null) {
            parcel = spare.getAndSet(null);
            if (parcel == null) {
                parcel = secondSpare.getAndSet(null);
            }
            if (parcel == null) {
                parcel = new Parcel(intake, this);
            }
            current = parcel;
        }
        return parcel;
    }

    /** Gives away the parcel that was filled, or null. */
    @Nullable
    Parcel close() {
        Parcel parcel = current;
        current = null;
        return parcel;
    }

    /** The lane has emptied a parcel, which can be filled again. */
    void giveBack(Parcel parcel) {
        if (!spare.compareAndSet(null, parcel)) {
            secondSpare.set(parcel);
        }
    }
}
