package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.StorageType;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.runtime.Timers;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Reports a stream's storage usage to its account: not for each message, but after a large change and at the end of a batch. Owned by the lane. */
public final class UsageReport {
    private static final long STEP_BYTES = 64 << 10;

    /** Smaller tables are part of what each stream counts for, and are never refused. */
    private static final long TABLE_STEP_BYTES = 8 << 10;

    private static final long RECOUNT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final StreamContext context;
    private final ReadableStore store;
    private final boolean memory;
    private final LongSupplier tableBytes;
    private final HeapBudget.Share tables;
    private long reported;
    private boolean isReleased;
    private Timers.@Nullable Timer recount;

    /** @param tableBytes the heap of the tables that grow with the messages, and that no storage limit counts */
    public UsageReport(StreamContext context, LongSupplier tableBytes) {
        this.tableBytes = tableBytes;
        this.tables = context.host().heap().newShare();
        this.context = context;
        this.store = context.store();
        this.memory = context.config().storage() == StorageType.MEMORY;
    }

    /** Why there is no space for {@code bytes} more, or null if there is. */
    public StreamHost.@Nullable Rejection spaceFor(long bytes) {
        StreamHost.Rejection rejection = storageFor(bytes);
        return rejection != null || mayTablesGrow() ? rejection : StreamHost.Rejection.HEAP;
    }

    /** Like {@link #spaceFor}, whatever its tables hold. */
    public StreamHost.@Nullable Rejection storageFor(long bytes) {
        return context.host().spaceFor(memory, store.bytes() - reported + bytes);
    }

    private boolean mayTablesGrow() {
        return tables.held() == 0 || tables.admits(0);
    }

    /** Counts the tables. Some shrink with time alone, so it is repeated while they hold anything. */
    private void countTables() {
        tables.set(
                context.isActive() && !isReleased ? tableBytes.getAsLong() / TABLE_STEP_BYTES * TABLE_STEP_BYTES : 0);
        if (tables.held() > 0 && recount == null) {
            recount = context.services().lane().timers().after(RECOUNT_NANOS, () -> {
                recount = null;
                countTables();
            });
        }
    }

    /** Reports that a message is refused for want of space, and returns the error for its publisher. */
    public JetStreamError refuse(StreamHost.Rejection rejection) {
        context.host().refused(memory, rejection);
        if (rejection == StreamHost.Rejection.HEAP) {
            context.refused(
                    Level.WARN,
                    RefusalCause.HEAP_LIMIT,
                    "refuses a message: " + tables.shortage("its TTLs, schedules, message ids and producers"));
        }
        return rejection.error();
    }

    /** Called after messages were stored. */
    public void grown() {
        if (store.bytes() - reported >= STEP_BYTES) {
            flush();
        }
    }

    /** Called after messages were removed. */
    public void shrunk() {
        if (reported - store.bytes() >= STEP_BYTES) {
            flush();
        }
    }

    /** Reports what has changed. */
    public void flush() {
        countTables();
        long bytes = store.bytes();
        if (bytes != reported && !isReleased) {
            context.host().changeUsage(memory, reported, bytes);
            reported = bytes;
        }
    }

    /** Releases the usage of a stream that was deleted or has stopped on this server. Later commits do not count it again. */
    public void release() {
        isReleased = true;
        context.services().lane().timers().cancel(recount);
        tables.set(0);
        context.host().changeUsage(memory, reported, 0);
        reported = 0;
    }
}
