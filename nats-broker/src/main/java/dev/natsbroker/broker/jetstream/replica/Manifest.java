package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.replication.LogPosition;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a replica's checkpoint.
 *
 * @param mark the files hold the effects of the log up to here, some of them later ones as well
 * @param folders the directories that belong to it; others are removed
 * @param note the rest of the state; empty before the first checkpoint
 * @param erasedUpTo the entries up to this index may hold erased messages, see {@link LogErasure}; null if written by a release up to 0.4.0
 */
public record Manifest(
        LogPosition mark,
        List<String> folders,
        byte[] note,
        @Nullable Long erasedUpTo) {
    /** Writes a replica's new files; runs in the background while its state is unloaded. */
    interface Replacement {
        /** Returns their manifest. */
        Manifest install() throws IOException;
    }

    /** The manifest of a replica that has applied nothing. */
    static final Manifest EMPTY = new Manifest(LogPosition.START, List.of(), new byte[0], LogPosition.START.index());

    /** The last entry that must not stay in the log's files. */
    long lastErased() {
        return erasedUpTo == null ? LogPosition.START.index() : erasedUpTo;
    }
}
