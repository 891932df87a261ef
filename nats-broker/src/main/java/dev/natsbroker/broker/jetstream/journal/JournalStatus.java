package dev.natsbroker.broker.jetstream.journal;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Whether a journal has failed, is closing or is closed. These states are irreversible. Owned by the lane, except for {@link #failFromSync}. */
final class JournalStatus {
    private final JournalSetup setup;
    private final Path directory;
    private final Runnable onFailed;
    private @Nullable JournalFailedException failure;
    private boolean isClosing;
    private boolean isClosed;

    /** @param onFailed runs once, after the listener was notified */
    JournalStatus(JournalSetup setup, Path directory, Runnable onFailed) {
        this.setup = setup;
        this.directory = directory;
        this.onFailed = onFailed;
    }

    boolean hasFailed() {
        return failure != null;
    }

    @Nullable
    JournalFailedException failure() {
        return failure;
    }

    /** Stays true when the journal is closed. */
    boolean isClosing() {
        return isClosing;
    }

    /** Whether nothing is written any more. */
    boolean isClosed() {
        return isClosed;
    }

    /** Whether it has neither failed nor begun to close, so that background work may start. */
    boolean isActive() {
        return failure == null && !isClosing;
    }

    void markClosing() {
        isClosing = true;
    }

    void markClosed() {
        isClosed = true;
    }

    /** Throws if the journal has failed. */
    void ensureAlive() {
        if (failure != null) {
            throw rejection(failure);
        }
    }

    /** Fails the journal unless it has failed before; {@code operation} is named in the message. */
    void fail(String operation, Throwable cause) {
        if (failure != null) {
            return;
        }
        failure = new JournalFailedException(
                "The " + operation + " of the journal in " + directory
                        + " failed; its streams reject every change until they are recovered",
                cause);
        setup.listener().failed(failure);
        onFailed.run();
    }

    /** Like {@link #fail}; returns the exception for the caller to throw. */
    JournalFailedException failWith(String operation, Throwable cause) {
        fail(operation, cause);
        return rejection(cause);
    }

    /** Like {@link #fail}, from the sync thread. Rethrows an {@link Error}. */
    void failFromSync(String operation, Throwable cause) {
        setup.lane().execute(() -> fail(operation, cause));
        if (cause instanceof Error error) {
            throw error;
        }
    }

    private JournalFailedException rejection(Throwable cause) {
        return new JournalFailedException("The journal in " + directory + " has failed", cause);
    }
}
