package dev.natsbroker.broker.jetstream.journal;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Runs blocking disk I/O, one task at a time; shared by the journals on a disk. Tests substitute a manually stepped executor. Thread-safe. */
public interface SyncExecutor extends Executor {
    /** Runs a sync that responses wait for, in submission order. */
    @Override
    void execute(Runnable force);

    /**
     * Runs background work: checkpoints, preallocation, recycling. Tasks run in submission order (a file is not recycled before its planned
     * zeros are written), and at most one runs between two syncs.
     */
    void executeLater(Runnable work);

    /** The executor that runs parts of a checkpoint in parallel; null to run them one by one. */
    default @Nullable Executor helpers() {
        return null;
    }
}
