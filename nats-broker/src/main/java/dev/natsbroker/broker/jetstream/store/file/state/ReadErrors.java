package dev.natsbroker.broker.jetstream.store.file.state;

import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Decides what follows from a read that the disk has failed, which says nothing about the data. Owned by the stream's lane, except where noted. */
public final class ReadErrors {
    private final StoreHealth health;
    private final StoreProgress progress;
    private final boolean hasReplicas;
    private final AtomicReference<@Nullable IOException> unreported = new AtomicReference<>();
    private boolean areRepeatable;

    ReadErrors(StoreHealth health, StoreProgress progress, boolean hasReplicas) {
        this.health = health;
        this.progress = progress;
        this.hasReplicas = hasReplicas;
    }

    /** See {@link ReadableStore#repeatableReads}. */
    public boolean repeatable(boolean wanted) {
        boolean before = areRepeatable;
        areRepeatable = wanted;
        return before;
    }

    /** Fails the store unless its caller repeats the read; returns the exception to throw. */
    public MissingMessageException failed(Path path, IOException cause) {
        IOException named = note(path, cause);
        if (!areRepeatable || hasReplicas || progress.isInGroup()) {
            health.fail(named);
        }
        return MissingMessageException.unreadable(cause);
    }

    /** Keeps an error for the operator, and returns it with the name of the file. Thread-safe. */
    public IOException note(Path path, IOException cause) {
        IOException named = new IOException("Cannot read " + path + ": " + cause.getMessage(), cause);
        unreported.set(named);
        return named;
    }

    /** The latest error since the last call, or null. */
    public @Nullable IOException takeLatest() {
        return unreported.getAndSet(null);
    }
}
