package dev.natsbroker.broker.jetstream.journal;

import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Replays the log entries after the last checkpoints to the streams. Usage: {@link #scan}, {@link #replay}, {@link #finish}, then open the
 * logs from {@link #startPosition}. Owned by the recovering thread.
 */
public interface LogRecovery {
    /**
     * Reads the logs without applying anything.
     *
     * @return whether all entries that an asset may need are present
     * @throws JournalFormatException if a file cannot be read by this version
     */
    boolean scan() throws IOException;

    /**
     * Applies every entry after the checkpoints to its asset.
     *
     * @param assets looks up an asset by id; if it returns null, the entries are skipped
     */
    RecoveryReport replay(LongFunction<? extends @Nullable JournaledAsset> assets) throws IOException;

    /** Whether there are no logs at all. */
    boolean isMissing();

    /** Whether the end of a log is missing, so that any stream may lack its last changes. */
    boolean lacksItsEnd();

    /** Whether the logs that were scanned end before {@code position}. */
    default boolean endsBefore(long position) {
        return false;
    }

    /** The number of damaged bytes that may have belonged to any asset; known after {@link #replay}. */
    long unknownBytes();

    /** Makes the logs start after {@code position}, which an asset has recorded: the asset may have outlived its log. */
    void startBehind(long position);

    /** The position at which the logs now start: higher than any earlier one. */
    long startPosition();

    /**
     * Makes the replayed state durable, so that the old entries are not needed any more.
     *
     * @param assets all assets of these logs
     * @param helpers work on several assets in parallel, along with the calling thread
     */
    void finish(Iterable<? extends JournaledAsset> assets, Executor helpers) throws IOException;
}
