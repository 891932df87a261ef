package dev.natsbroker.broker.jetstream.store.file.state;

import dev.natsbroker.broker.jetstream.journal.CommandLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Whether a store has failed or was deleted. Both are final. Thread-safe: the sync thread reports failures, too. */
public final class StoreHealth {
    private final CommandLog log;
    private final Path directory;
    private volatile @Nullable Throwable failure;
    private volatile boolean deleted;
    private volatile boolean abandoned;

    StoreHealth(CommandLog log, Path directory) {
        this.log = log;
        this.directory = directory;
    }

    /** Stops all writing, and notifies the log unless the stream was deleted. The first cause is kept. */
    public void fail(Throwable cause) {
        if (failure == null) {
            failure = cause;
        }
        if (!deleted && !abandoned) {
            log.assetFailed(cause);
        }
    }

    /** Like {@link #fail}; returns the exception for the caller to throw. */
    public StoreFailedException failWith(Throwable cause) {
        fail(cause);
        return rejection(Objects.requireNonNull(failure));
    }

    /** Throws if the store has failed. */
    public void ensureAlive() {
        Throwable cause = failure;
        if (cause != null) {
            throw rejection(cause);
        }
    }

    private StoreFailedException rejection(Throwable cause) {
        return new StoreFailedException(
                "The store in " + directory + " rejects all changes until it is recovered: " + cause, cause);
    }

    public boolean hasFailed() {
        return failure != null;
    }

    /** Why the store has failed, or else why its log rejects writes, or null. Called on the lane. */
    public @Nullable Throwable writeError() {
        Throwable cause = failure;
        return cause != null ? cause : log.writeError();
    }

    /** Whether the store or its log has failed. */
    public boolean rejectsChanges() {
        return hasFailed() || log.hasFailed();
    }

    /** Stops all writing without notifying the log: the paths may soon belong to another stream. */
    public void markDeleted() {
        deleted = true;
        fail(new IOException("The stream was deleted"));
    }

    /** Stops all writing without notifying the log: another store is about to recover the files. */
    public void markAbandoned() {
        abandoned = true;
        fail(new IOException("The stream is being recovered"));
    }

    public boolean isDeleted() {
        return deleted;
    }
}
