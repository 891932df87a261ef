package dev.natsbroker.broker.jetstream.peer;

import dev.natsbroker.broker.runtime.HeapAllowance;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.HeapPlan;
import java.util.concurrent.atomic.AtomicLong;

/** The heap for the pages that all {@link ReadAhead}s of a server have requested before they need them. Thread-safe. */
public final class ReadAheadMemory {

    private final long max;
    private final AtomicLong used = new AtomicLong();
    private final HeapAllowance allowance = new HeapAllowance(HeapPlan.READ_AHEAD, used::get);

    /** Creates the memory of a server with this budget. */
    public ReadAheadMemory(HeapBudget budget) {
        this(HeapPlan.READ_AHEAD.limit());
        allowance.countIn(budget);
    }

    ReadAheadMemory(long max) {
        this.max = max;
    }

    boolean hasRoomFor(long bytes) {
        return allows(used.get() + bytes);
    }

    boolean tryReserve(long bytes) {
        boolean isAllowed = allows(used.addAndGet(bytes));
        if (!isAllowed) {
            release(bytes);
        }
        return isAllowed;
    }

    private boolean allows(long sum) {
        return sum <= max && allowance.allows(sum);
    }

    void release(long bytes) {
        used.addAndGet(-bytes);
    }

    long used() {
        return used.get();
    }
}
