package dev.natsbroker.broker.jetstream.engine.log;

import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.jetstream.blob.BlobFiles;
import dev.natsbroker.broker.jetstream.journal.CommandLog;
import dev.natsbroker.broker.jetstream.journal.DeletionEntry;
import dev.natsbroker.broker.jetstream.journal.JournalFailedException;
import dev.natsbroker.broker.jetstream.journal.JournalFigures;
import dev.natsbroker.broker.jetstream.journal.JournaledAsset;
import dev.natsbroker.broker.jetstream.journal.LogListener;
import dev.natsbroker.broker.jetstream.journal.SharedLog;
import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.FailureText;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.store.file.segment.ReadCache;
import dev.natsbroker.broker.jetstream.store.file.segment.UnwrittenTails;
import dev.natsbroker.broker.jetstream.stream.core.CommitQueue;
import dev.natsbroker.broker.jetstream.stream.core.StreamServices;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.ServerLog;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A log on its lane, with the responses that wait for its commits. A lane may carry streams of several logs. The log is opened after the
 * recovery of its streams. Owned by the lane, except for {@link #commands}, {@link #takesStreams} and {@link #failure}.
 */
public final class LaneLog implements LogListener {
    private final int lane;
    private StreamServices shared;
    private final ServerLog serverLog;
    private final DeferredLog current = new DeferredLog();
    private volatile @Nullable String failure;
    private UnwrittenTails tails = UnwrittenTails.writtenAtOnce(Long.MAX_VALUE);
    private ReadCache readCache = new ReadCache();
    private @Nullable HeapBudget heap;
    private @Nullable LogScheduler shares;
    /** Completes when the present log is closed; null while it is open. */
    private @Nullable CompletableFuture<Void> closed;

    private long discardedAt;
    private long acknowledgedAtDiscard;

    /**
     * A log that is not open yet.
     *
     * @param lane the number of the lane, for log messages
     * @param shared what the streams of this log share, with a queue of their own
     */
    public LaneLog(int lane, StreamServices shared, ServerLog serverLog) {
        this.lane = lane;
        this.shared = shared;
        this.serverLog = serverLog;
    }

    /** Counts its read cache in {@code budget}; called before the log is opened. */
    public void countIn(HeapBudget budget) {
        heap = budget;
        readCache.countIn(budget);
    }

    /** The services shared by the streams of this log. */
    public StreamServices shared() {
        return shared;
    }

    /** The responses that wait for a commit. */
    public CommitQueue commits() {
        return shared.commits();
    }

    /** Whether publishers wait for the next commit, so that other writes should not precede it. */
    public boolean isAwaited() {
        return !commits().isEmpty();
    }

    /** Where its stores write. Thread-safe. */
    public CommandLog commands() {
        return current;
    }

    /** The read cache of this log's streams. */
    public ReadCache readCache() {
        return readCache;
    }

    /** The data that this log's streams hold only in memory. */
    public UnwrittenTails tails() {
        return tails;
    }

    /** The log; fails if it is not open. */
    public SharedLog log() {
        SharedLog own = current.log;
        if (own == null) {
            throw new IllegalStateException("The log of lane " + lane + " is not open yet");
        }
        return own;
    }

    /** Leaves a deleted stream out of checkpoints. */
    public void unregister(JournaledAsset deleted) {
        SharedLog own = current.log;
        if (own != null) {
            own.unregister(deleted);
        }
    }

    /** Appends a {@link DeletionEntry}; completes when that is durable. */
    public CompletableFuture<?> logDeletion(long asset) {
        if (current.hasFailed()) {
            return CompletableFuture.failedFuture(new IllegalStateException(failure));
        }
        try {
            long position = DeletionEntry.append(current, asset);
            log().requireSync();
            return commits().future(position, true);
        } catch (JournalFailedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Whether new streams can be placed here: the log has not failed. Thread-safe. */
    public boolean takesStreams() {
        return failure == null;
    }

    /** Why the log rejects writes until it is {@linkplain #reopened reopened}, or null. Thread-safe. */
    public @Nullable String failure() {
        return failure;
    }

    /** @param unwritten counts what the streams hold in memory only */
    public void opened(SharedLog log, UnwrittenTails unwritten) {
        current.log = log;
        tails = unwritten;
        commits().durable(log.durablePosition()); // requests for older state do not wait
    }

    /** Why a store of this log has failed, or null. */
    public @Nullable Throwable storeFailure() {
        return current.storeFailure;
    }

    /** See {@link SharedLog#displacedFile}. */
    public @Nullable Path displacedFile() {
        SharedLog own = current.log;
        return own == null ? null : own.displacedFile();
    }

    /** Forgets the log, which has failed and is closed, so that its streams can be recovered. Returns the position that it had reached. */
    public long discard() {
        SharedLog own = current.log;
        if (own != null) {
            discardedAt = own.position();
            acknowledgedAtDiscard = own.durablePosition();
            current.log = null;
        }
        commits().settle();
        return discardedAt;
    }

    /** The durable position of the log that was {@linkplain #discard discarded}. */
    public long acknowledgedAtDiscard() {
        return acknowledgedAtDiscard;
    }

    /** Continues with another log after a recovery. What still refers to the earlier queue keeps being rejected. */
    public void reopened(SharedLog log, UnwrittenTails unwritten, CommitQueue commits) {
        shared = shared.withCommits(commits);
        readCache = new ReadCache(); // the sequences of rejected messages are used again
        if (heap != null) {
            readCache.countIn(heap);
        }
        current.storeFailure = null;
        closed = null;
        opened(log, unwritten);
        failure = null;
    }

    /** Schedules the streams' writes in turns, so that only the publishers of busy streams pause when the log falls behind. */
    public void divide(LogScheduler among) {
        shares = among;
    }

    /** Null unless the log is {@linkplain #divide divided}. */
    public @Nullable LogScheduler shares() {
        return shares;
    }

    /** Closes the log; {@code whenClosed} runs on the lane, immediately if the log is not open. */
    public void close(Runnable whenClosed) {
        SharedLog own = current.log;
        CompletableFuture<Void> done = closed;
        if (own == null || done != null && done.isDone()) {
            whenClosed.run();
        } else if (done != null) {
            done.thenRun(() -> shared.lane().execute(whenClosed));
        } else {
            CompletableFuture<Void> closing = new CompletableFuture<>();
            closed = closing;
            own.close(() -> {
                closing.complete(null);
                whenClosed.run();
            });
        }
    }

    @Override
    public void beforeWrite() {
        commits().completeBlock();
    }

    @Override
    public boolean extendsFullBlock() {
        return commits().extendsFullBlock();
    }

    /**
     * Writes what the batch has changed.
     *
     * @return whether all publishers of the lane should be slowed down
     */
    public boolean commit() {
        commits().logAll();
        SharedLog own = current.log;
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

    public JournalFigures figures() {
        SharedLog own = current.log;
        return own == null ? JournalFigures.NONE : own.figures();
    }

    @Override
    public void durable(long position) {
        commits().durable(position);
    }

    @Override
    public void failed(JournalFailedException cause) {
        caught(cause);
        failure = cause.getMessage() + ": " + cause.getCause();
        commits().fail(FailureText.storeFailed(cause));
        serverLog.fatal("JetStream: " + failure);
    }

    @Override
    public void caught(Throwable failure) {
        serverLog.caught(failure);
    }

    @Override
    public void stalled() {
        Throwable error = current.writeError();
        // Not 10077, which clients take for proof that the message is not stored.
        ApiError unavailable = JetStreamError.CLUSTER_NOT_AVAILABLE.toError();
        commits()
                .rejectPublishers(new ApiError(
                        unavailable.code(),
                        unavailable.errCode(),
                        (error == null ? "no space left on device" : FailureText.of(error))
                                + ": the message is not on disk, but may still be stored when there is space"));
    }

    @Override
    public void full(boolean full) {
        Throwable error = current.writeError();
        if (full && error != null) {
            serverLog.warn("JetStream: the disk of the store refuses writes: " + error.getMessage()
                    + ". Streams reject messages until that ends. If it is a quota, raise it, or purge what is not needed (lane "
                    + lane + ")");
        } else if (full) {
            serverLog.warn(
                    "JetStream: the disk of the store is full: streams reject messages until there is space again. Purge or"
                            + " delete what is not needed, or make the disk larger (lane " + lane + ")");
        } else {
            serverLog.info(
                    "JetStream: the disk of the store has space again, streams accept messages (lane " + lane + ")");
        }
    }

    /** The log of stores that are opened before their real log, during recovery. Owned by the lane. */
    private static final class DeferredLog implements CommandLog {
        private @Nullable SharedLog log;
        private volatile @Nullable Throwable storeFailure;

        private SharedLog required() {
            SharedLog own = log;
            if (own != null) {
                return own;
            }
            throw new IllegalStateException("The log is not open: its streams are being recovered");
        }

        @Override
        public long append(long asset, byte type, byte[] bytes, int offset, int length) {
            return required().append(asset, type, bytes, offset, length);
        }

        @Override
        public long position() {
            return required().position();
        }

        @Override
        public @Nullable BlobFiles blobs() {
            SharedLog own = log;
            return own == null ? null : own.blobs();
        }

        @Override
        public boolean isFull() {
            SharedLog own = log;
            return own != null && own.isFull(); // recovery continues as long as it can
        }

        @Override
        public @Nullable Throwable writeError() {
            SharedLog own = log;
            return own == null ? null : own.writeError();
        }

        @Override
        public void lackSpace(DiskFullException cause) {
            SharedLog own = log;
            if (own != null) {
                own.lackSpace(cause);
            }
        }

        @Override
        public void requestCheckpoint() {
            SharedLog own = log;
            if (own != null) {
                own.requestCheckpoint();
            }
        }

        @Override
        public void eraseEntries() {
            SharedLog own = log;
            if (own != null) { // a recovery deletes all files of the journal
                own.eraseEntries();
            }
        }

        @Override
        public boolean hasFailed() {
            SharedLog own = log;
            return own == null || own.hasFailed();
        }

        @Override
        public void caught(Throwable failure) {
            SharedLog own = log;
            if (own != null) {
                own.caught(failure);
            }
        }

        @Override
        public void assetFailed(Throwable cause) {
            storeFailure = cause;
        }
    }
}
