package dev.natsbroker.broker.runtime;

import java.util.function.LongSupplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Tells a cache or a queue whether the other uses of the heap leave it room; see {@link HeapPlan}. Its holder checks its own limit, and counts its own
 * bytes, so a message writes to nothing that all threads share. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class HeapAllowance {
    /** The uses are not added up again for a smaller change. */
    private static final long STEP_BYTES = 64 << 10;

    private final HeapPlan use;
    private final LongSupplier held;
    private final boolean sharesLimit;
    private volatile @Nullable HeapBudget budget;
    private volatile long lastAllowed;

    /** @param held is called on any thread, and may be a little behind */
    public HeapAllowance(HeapPlan use, LongSupplier held) {
        this(use, held, false);
    }

    private HeapAllowance(HeapPlan use, LongSupplier held, boolean sharesLimit) {
        this.use = use;
        this.held = held;
        this.sharesLimit = sharesLimit;
    }

    /** For a cache that each thread has. It also checks the limit of {@code use}, which is for all of them together. */
    public static HeapAllowance ofThread(HeapPlan use, LongSupplier held) {
        return new HeapAllowance(use, held, true);
    }

    /** From now on it shares the heap with that budget's other uses. Idempotent; called by the holder's thread. */
    public void countIn(HeapBudget shared) {
        if (budget == null) {
            shared.register(this);
            budget = shared;
        }
    }

    /** Whether the holder may have {@code bytes} in all. */
    public boolean allows(long bytes) {
        if (bytes < STEP_BYTES || Math.abs(bytes - lastAllowed) < STEP_BYTES) {
            return true;
        }
        boolean fits = bytes <= room();
        lastAllowed = fits ? bytes : 0;
        return fits;
    }

    /** What the other holders of the same use have. */
    public long heldByOthers() {
        HeapBudget shared = budget;
        return shared == null ? 0 : shared.heldBeside(this);
    }

    /** The most that the holder may have now. */
    public long room() {
        HeapBudget shared = budget;
        if (shared == null) {
            return Long.MAX_VALUE;
        }
        return sharesLimit ? Math.min(shared.roomFor(this), shared.partOfLimit(this)) : shared.roomFor(this);
    }

    HeapPlan use() {
        return use;
    }

    long held() {
        return held.getAsLong();
    }
}
