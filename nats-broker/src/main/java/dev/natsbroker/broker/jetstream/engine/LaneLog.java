package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.journal.CommandLog;
import dev.natsbroker.broker.jetstream.journal.JournalFailedException;
import dev.natsbroker.broker.jetstream.journal.JournalFigures;
import dev.natsbroker.broker.jetstream.journal.JournaledAsset;
import dev.natsbroker.broker.jetstream.journal.LogListener;
import dev.natsbroker.broker.jetstream.journal.SharedLog;
import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.store.file.ReadCache;
import dev.natsbroker.broker.jetstream.store.file.UnwrittenTails;
import dev.natsbroker.broker.jetstream.stream.core.CommitQueue;
import dev.natsbroker.broker.jetstream.stream.core.StreamServices;
import dev.natsbroker.broker.runtime.ServerLog;
import org.jspecify.annotations.Nullable;

/**
 * A log on its lane, with the answers that wait for it. A lane may carry streams of several logs. The log is opened after the recovery of its
 * streams, and may be closed and opened again. Owned by the lane, except for {@link #commands}, {@link #takesStreams} and {@link #failure}.
 */
final class LaneLog implements LogListener {
    private final int lane;
    private final StreamServices shared;
    private final ServerLog serverLog;
    private volatile LateLog current = new LateLog();
    private volatile boolean available = true;
    private volatile @Nullable String failure;
    private UnwrittenTails tails = UnwrittenTails.writtenAtOnce(Long.MAX_VALUE);
    private ReadCache readCache = new ReadCache();
    private @Nullable LogShares shares;
    private Runnable onLost = () -> {};

    /**
     * A log that is not open yet.
     *
     * @param lane the number of the lane, for messages
     * @param shared what the streams of this log share, with a queue of their own
     */
    LaneLog(int lane, StreamServices shared, ServerLog serverLog) {
        this.lane = lane;
        this.shared = shared;
        this.serverLog = serverLog;
    }

    /** What the streams of this log share. */
    StreamServices shared() {
        return shared;
    }

    /** The answers that wait for the log. */
    CommitQueue commits() {
        return shared.commits();
    }

    /** Where stores write that are opened now. Thread-safe. */
    CommandLog commands() {
        return current;
    }

    /** What the streams of this log have read from their files. */
    ReadCache readCache() {
        return readCache;
    }

    /** What the streams of this log hold in memory only. */
    UnwrittenTails tails() {
        return tails;
    }

    /** The log; fails if it is not open. */
    SharedLog log() {
        SharedLog own = current.get();
        if (own == null) {
            throw new IllegalStateException("The log of lane " + lane + " is not open yet");
        }
        return own;
    }

    /** Leaves a deleted stream out of checkpoints. */
    void unregister(JournaledAsset deleted) {
        SharedLog own = current.get();
        if (own != null) {
            own.unregister(deleted);
        }
    }

    /** Whether new streams can be placed here: the log has not failed, and its streams are not being recovered. Thread-safe. */
    boolean takesStreams() {
        return available && failure == null;
    }

    /** Why the log takes nothing more until a restart, or null. Thread-safe. */
    @Nullable
    String failure() {
        return failure;
    }

    /** Has {@code recovery} called when entries were lost that the streams have applied already. */
    void onLost(Runnable recovery) {
        onLost = recovery;
    }

    /** @param unwritten counts what the streams hold in memory only */
    void opened(SharedLog log, UnwrittenTails unwritten) {
        current.opened(log);
        tails = unwritten;
        readCache = new ReadCache(); // the old one may hold messages that were lost, and whose sequences are used again
        commits().resume(log.durablePosition()); // requests for older state do not wait
        available = true;
    }

    /** Has the streams take turns at the log, and only the publishers of the busy ones pause when it does not keep up. */
    void divide(LogShares among) {
        shares = among;
    }

    /** Null unless the log is {@linkplain #divide divided}. */
    @Nullable
    LogShares shares() {
        return shares;
    }

    /** Closes the log; {@code whenClosed} runs on the lane, at once if the log is not open. */
    void close(Runnable whenClosed) {
        SharedLog own = current.get();
        if (own == null) {
            whenClosed.run();
        } else {
            own.close(whenClosed);
        }
    }

    /** The log was closed to be opened again: the stores that used it never write again. */
    void reset() {
        commits().fail(refusal("its streams are being recovered"));
        current.closed();
        current = new LateLog();
        failure = null;
    }

    /** No more streams are placed here until the log is opened again. Thread-safe. */
    void suspend() {
        available = false;
    }

    /**
     * Writes what the batch has changed.
     *
     * @return whether all publishers of the lane should be slowed down
     */
    boolean commit() {
        commits().logAll();
        SharedLog own = current.get();
        if (own == null || own.hasFailed()) {
            return false;
        }
        own.commit(!commits().isEmpty());
        tails.writePostponed();
        if (shares == null) {
            return own.isOverloaded();
        }
        shares.review();
        return false;
    }

    JournalFigures figures() {
        SharedLog own = current.get();
        return own == null ? JournalFigures.NONE : own.figures();
    }

    @Override
    public void durable(long position) {
        commits().durable(position);
    }

    @Override
    public void lost(long from, long to, Exception cause) {
        available = false;
        commits().lost(from, Long.MAX_VALUE, refusal(String.valueOf(cause))); // up to where the log is opened again
        serverLog.warn(
                "JetStream: changes were not committed, the streams of lane " + lane + " are recovered: " + cause);
        onLost.run();
    }

    private static ApiError refusal(String cause) {
        return JetStreamError.STREAM_STORE_FAILED.with("the change was not committed, try again: " + cause);
    }

    @Override
    public void failed(JournalFailedException cause) {
        failure = cause.getMessage() + ": " + cause.getCause();
        commits()
                .fail(JetStreamError.STREAM_STORE_FAILED.with(
                        "the store has failed and rejects every change until the server is restarted: "
                                + cause.getCause()));
        serverLog.fatal("JetStream: " + failure);
    }

    @Override
    public void full(boolean full) {
        if (full) {
            serverLog.warn(
                    "JetStream: the disk of the store is full: streams refuse messages until there is space again. Purge or"
                            + " delete what is not needed, or make the disk larger (lane " + lane + ")");
        } else {
            serverLog.info(
                    "JetStream: the disk of the store has space again, streams take messages (lane " + lane + ")");
        }
    }
}
