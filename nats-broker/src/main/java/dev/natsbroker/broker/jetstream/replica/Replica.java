package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.jetstream.blob.BlobFiles;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.replication.CompactedException;
import dev.natsbroker.broker.replication.Consensus;
import dev.natsbroker.broker.replication.GroupStatus;
import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.ReplicatedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a {@link ReplicaState} in sync with a replicated log. Events only record facts; {@link #step} then starts the next action,
 * one at a time:
 *
 * <pre>
 *   load ──► follow ◄──► lead
 *    ▲ ▲       │           │ deposed with unconfirmed changes, or failed
 *    │ └───────┼─ unload ◄─┘
 *    └─ copy ◄─┘ manifest damaged, or too far behind
 * </pre>
 *
 * <p>Owned by its lane, except where noted.
 */
public final class Replica {
    private static final Duration TICK = Duration.ofMillis(250);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private static final int READ_BYTES = 1 << 20;
    private static final long NO_COPY = Long.MIN_VALUE;

    /** The condition of the in-memory state. */
    private enum Condition {
        UNLOADED,
        SOUND,
        SPOILED
    }

    private final ReplicaContext context;
    private final Executor lane;
    private final String group;
    private final ReplicaState state;
    private final ReplicaFiles files;
    private final BlobFiles blobs;
    private final Checkpoints checkpoints;
    private final LogErasure erasure;
    private final CopyLeftovers leftovers;
    private final CheckpointFetch fetch;
    private final ReplicaProblems problems;
    private final Candidacy candidacy;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    private volatile @Nullable ReplicatedLog log;
    private volatile @Nullable Instant leaderSince;
    private volatile LogPosition applied = LogPosition.START;
    private volatile Condition condition = Condition.UNLOADED;
    private volatile long completeAt = -1;
    private long committed = -1;
    /** Up to this index there is nothing more to read. */
    private long exhausted = -1;
    /** The term that this server has won, and what it has to apply before it leads. */
    private @Nullable LogPosition elected;

    private @Nullable LeaderTerm term;
    /** The lowest index of the checkpoint that has to be copied. */
    private volatile long wantedCopy = NO_COPY;

    private boolean isDamaged;
    private boolean scrubs;
    private boolean isBusy;
    private boolean isClosing;
    private long retryAt;

    /** A replica in {@code directory} that does nothing before {@link #open}. */
    public Replica(ReplicaContext context, Executor lane, String group, Path directory, ReplicaState state) {
        this.context = context;
        this.lane = lane;
        this.group = group;
        this.state = state;
        this.files = new ReplicaFiles(context.disk(), directory);
        this.blobs = context.blobsIn(files.log());
        ReplicaScope scope = new ReplicaScope(context, lane, group, files);
        this.checkpoints = new Checkpoints(scope);
        this.erasure = new LogErasure(scope, state);
        this.leftovers = new CopyLeftovers(files);
        this.fetch = new CheckpointFetch(scope, state);
        this.problems = new ReplicaProblems(context.log(), group);
        this.candidacy = new Candidacy();
        this.retryAt = context.clusterClock().nanoTime();
    }

    /** Opens the log, see {@link Consensus.Membership}. Called in the background, until it succeeds. */
    public void open(Map<String, String> initialMembers, boolean isBootstrapping, String firstLeader)
            throws IOException {
        leftovers.settle();
        LogPosition checkpoint = files.mark();
        Folders.make(context.disk(), files.log());
        fetch.knowInitialMembers(initialMembers.keySet());
        log = context.consensus()
                .open(
                        new Consensus.Membership(
                                group,
                                files.log(),
                                initialMembers,
                                isBootstrapping,
                                firstLeader,
                                checkpoint,
                                new LogBlobs(blobs, state.stubWriter(blobs), checkpoint.index())),
                        new Events());
        context.calls()
                .answer(
                        CheckpointFetch.MANIFEST.about(group),
                        lane,
                        index -> isSound() ? checkpoints.toSkipTo(index) : Retries.unavailable());
        lane.execute(this::tick);
    }

    /** The prefix of server log lines about a group's replica. */
    public static String logPrefix(String group) {
        return "JetStream: this server's replica of group " + group + ' ';
    }

    /** The name of its group. Thread-safe. */
    public String group() {
        return group;
    }

    /** The log, once it is open. Thread-safe. */
    public ReplicatedLog log() {
        return Objects.requireNonNull(log, "The log is not open");
    }

    /** The files in which the log keeps large records. Thread-safe. */
    public BlobFiles blobs() {
        return blobs;
    }

    /** The status of this replica and its group. Thread-safe. */
    public ReplicaStatus status() {
        ReplicatedLog open = log;
        GroupStatus known = open == null ? GroupStatus.UNKNOWN : open.status();
        String problem = problems.problem();
        return new ReplicaStatus(
                group,
                known,
                applied.index(),
                isSound(),
                problem == null ? known.problem() : problem,
                checkpoints.status());
    }

    private boolean isSound() {
        return condition == Condition.SOUND && wantedCopy == NO_COPY;
    }

    /** The highest index at which the state was complete; -1 if there was none. Thread-safe. */
    public long completeAt() {
        return completeAt;
    }

    /** Since when this replica leads; null if it does not. Thread-safe. */
    public @Nullable Instant leaderSince() {
        return leaderSince;
    }

    /** Requests a checkpoint soon. */
    public void requestCheckpoint() {
        checkpoints.request();
    }

    /** Requests a checkpoint after the usual interval, even if the log does not grow. */
    public void requestLaterCheckpoint() {
        checkpoints.requestLater();
    }

    /** Has the entries that were applied or proposed so far deleted from the log's files, because they may hold erased messages. Thread-safe. */
    public void eraseLog() {
        checkpoints.erased();
    }

    /** Counts bytes that were added to the files outside the log, and are not durable until the next checkpoint. */
    public void grown(long bytes) {
        checkpoints.grown(bytes);
    }

    /** Starts a checkpoint if one is due; returns whether one runs. */
    public boolean checkpointIfDue() {
        step();
        checkpoints.hurry();
        return checkpoints.isRunning();
    }

    /** Whether something waits for the running checkpoint. Thread-safe. */
    public boolean isCheckpointUrgent() {
        return !isSound() || checkpoints.isUrgent();
    }

    private void tick() {
        if (!closed.isDone()) {
            context.clusterClock().after(TICK, lane, this::tick);
            step();
            if (isSound() && !isClosing) {
                erasure.review(log(), checkpoints.last());
            }
        }
    }

    private void step() {
        if (log == null || closed.isDone()) {
            return;
        }
        candidacy.update(log(), isSound(), term != null || isSound() && state.isComplete());
        releaseLog();
        if (isBusy) {
            return;
        }
        if (isSound() && checkpoints.isDue()) {
            checkpoint();
        }
        if (isSound() && !isClosing) {
            advance();
        } else if (!checkpoints.isRunning()) {
            replaceState();
        }
    }

    private void releaseLog() {
        if (isSound() && state.isComplete()) {
            completeAt = Math.max(completeAt, applied.index());
        }
        LogPosition released = isClosing ? null : checkpoints.release(state);
        if (released != null) {
            log().checkpointed(released);
        }
    }

    private void advance() {
        if (term != null) {
            return;
        }
        problems.reached(Math.max(applied.index(), exhausted));
        if (committed > Math.max(applied.index(), exhausted)) {
            run(this::follow);
        } else if (elected != null && applied.index() >= elected.index()) {
            term = new LeaderTerm(elected.term(), log(), applied, checkpoints::grown);
            leaderSince = context.clock().now();
            state.lead(term);
        }
    }

    private void replaceState() {
        if (condition == Condition.SPOILED || condition == Condition.SOUND && isClosing) {
            run(this::unload);
        } else if (isClosing) {
            run(this::closeLog);
        } else if (context.clusterClock().nanoTime() - retryAt >= 0) {
            run(wantedCopy == NO_COPY ? this::load : this::copy);
        }
    }

    private void run(Supplier<CompletableFuture<Void>> work) {
        isBusy = true;
        Retries.guarded(work)
                .whenCompleteAsync(
                        (done, failure) -> {
                            isBusy = false;
                            if (failure != null) {
                                fail(failure);
                            }
                            step();
                        },
                        lane);
    }

    private CompletableFuture<Void> load() {
        condition = Condition.SPOILED;
        return context.read(lane, leftovers::takeDamageMark)
                .thenCompose(isMarked -> {
                    scrubs |= isMarked;
                    return context.read(lane, this::revert);
                })
                .thenCompose(
                        manifest -> state.load(files.data(), manifest, scrubs).thenRun(() -> loaded(manifest)));
    }

    /** Called in the background. */
    private Manifest revert() throws IOException {
        if (files.mendManifest()) {
            context.log().warn(logPrefix(group) + "has restored its manifest from a copy; check this server's disk");
        }
        Manifest manifest = files.requireManifest();
        files.revertTo(manifest);
        return manifest;
    }

    private void loaded(Manifest manifest) {
        condition = Condition.SOUND;
        applied = manifest.mark();
        exhausted = applied.index();
        scrubs = false;
        candidacy.restartDelay();
        checkpoints.startAt(manifest);
    }

    private CompletableFuture<Void> follow() {
        long known = committed;
        return log().read(applied, READ_BYTES)
                .thenComposeAsync(
                        piece -> {
                            piece.blocks().forEach(block -> checkpoints.grown(block.remaining()));
                            return state.apply(piece.blocks()).thenRun(() -> {
                                if (piece.end().index() > applied.index()) {
                                    applied = piece.end();
                                } else {
                                    exhausted = known;
                                }
                            });
                        },
                        lane);
    }

    private void checkpoint() {
        Retries.guarded(() -> {
                    ReplicaState.Capture capture = state.capture();
                    if (capture == null) {
                        return CompletableFuture.<Void>completedFuture(null);
                    }
                    CompletableFuture<LogPosition> mark =
                            term == null ? CompletableFuture.completedFuture(applied) : term.committed();
                    return checkpoints.write(capture, mark).thenRunAsync(this::step, lane);
                })
                .exceptionally(failure -> {
                    fail(failure);
                    return null;
                });
    }

    private CompletableFuture<Void> copy() {
        return fetch.fetch(log(), wantedCopy, !isDamaged)
                .thenCompose(replacement -> unload().thenCompose(unloaded -> context.read(lane, replacement::install)))
                .thenAccept(manifest -> {
                    isDamaged = false;
                    if (wantedCopy <= manifest.mark().index()) {
                        wantedCopy = NO_COPY;
                    }
                    checkpoints.startAt(manifest);
                    log().checkpointed(manifest.mark());
                })
                .exceptionally(failure -> {
                    report("waits for the checkpoint of another server ("
                            + Retries.causeOf(failure).getMessage() + "): start those that are down");
                    retryAt = context.clusterClock().nanoTime() + TICK.toNanos();
                    return null;
                });
    }

    private CompletableFuture<Void> unload() {
        endTerm();
        condition = Condition.UNLOADED;
        return state.unload();
    }

    /** Reloads the state and reads all of it to locate its damage. */
    public void scrub(String finding) {
        scrubs = true;
        fail(new IOException("it is damaged: " + finding));
    }

    /** Reloads the state because it can no longer be trusted, with another server's manifest if {@code failure} says that its own is damaged. */
    public void fail(Throwable failure) {
        context.log().caught(failure);
        Throwable cause = Retries.causeOf(failure);
        if (cause instanceof CompactedException forgotten) {
            wantCopy(forgotten.index());
            return;
        }
        if (cause instanceof DamagedReplicaException) {
            report("is damaged and is repaired from another server; check this server's disk: " + cause.getMessage());
            isDamaged = true;
            wantCopy(LogPosition.START.index());
        } else if (!(cause instanceof JetStreamException)) {
            report("has failed and will be retried; check this server's disk and its free space: " + cause);
            retryAt = context.clusterClock().nanoTime() + RETRY.toNanos();
        } else if (condition == Condition.SPOILED) {
            retryAt = context.clusterClock().nanoTime() + TICK.toNanos();
        }
        spoil();
        endTerm();
        lane.execute(this::step);
    }

    private void report(String problem) {
        problems.report(problem, committed);
    }

    private void wantCopy(long index) {
        if (index > wantedCopy) {
            wantedCopy = index;
        }
    }

    private void spoil() {
        if (condition == Condition.SOUND) {
            condition = Condition.SPOILED;
        }
    }

    /** A term is never led twice: its blocks that are still in flight would be missed. */
    private void endTerm() {
        LeaderTerm ended = term;
        if (ended != null) {
            term = null;
            leaderSince = null;
            elected = null;
            candidacy.gaveUpTerm();
            if (!state.depose()) {
                spoil();
            }
            ended.end();
        }
    }

    /** Writes a last checkpoint if that is possible, and closes everything. Thread-safe; called when {@link #open} does not run. */
    public CompletableFuture<Void> close() {
        if (log == null) {
            closed.complete(null);
        }
        lane.execute(() -> {
            isClosing = true;
            problems.silence();
            fetch.cancel();
            context.calls().forget(CheckpointFetch.MANIFEST.about(group));
            checkpoints.request();
            step();
        });
        return closed;
    }

    private CompletableFuture<Void> closeLog() {
        checkpoints.close();
        return context.write(lane, log()::close).whenComplete((done, failure) -> closed.complete(null));
    }

    /** Dispatches the log's events to the lane. */
    private final class Events implements ReplicatedLog.Listener {

        private void note(Runnable event) {
            lane.execute(() -> {
                event.run();
                step();
            });
        }

        @Override
        public void committed(long index) {
            note(() -> committed = index);
        }

        @Override
        public void leading(long number, long index) {
            note(() -> {
                committed = Math.max(committed, index);
                elected = new LogPosition(number, index);
            });
        }

        @Override
        public void confirmed(LogPosition mark) {
            note(() -> {
                committed = Math.max(committed, mark.index());
                if (term != null) {
                    applied = mark;
                    term.confirm(mark);
                }
            });
        }

        @Override
        public void deposed() {
            note(() -> {
                elected = null;
                endTerm();
                candidacy.lostTerm();
            });
        }

        @Override
        public void needsCheckpoint(long index) {
            note(() -> {
                if (log != null && checkpoints.last().mark().index() >= index) {
                    log().checkpointed(checkpoints.last().mark());
                } else {
                    wantCopy(index);
                }
            });
        }
    }

    /** Notifies the log whether this replica may become a candidate. Owned by the replica's lane. */
    private final class Candidacy {
        /** How long an incomplete replica leaves an election to complete ones. It may have the only log that can win. */
        private static final Duration INCOMPLETE_DELAY = Duration.ofSeconds(2);

        private long otherLeaderAt = context.clusterClock().nanoTime();
        private boolean hasGivenUpTerm;
        private boolean isEligible;

        void restartDelay() {
            otherLeaderAt = context.clusterClock().nanoTime();
        }

        /** A replica that has abandoned a term must lose it before it becomes a candidate again. */
        void gaveUpTerm() {
            hasGivenUpTerm = true;
        }

        void lostTerm() {
            hasGivenUpTerm = false;
        }

        /** @param isPreferred whether the replica lacks nothing, or leads already */
        void update(ReplicatedLog log, boolean isSound, boolean isPreferred) {
            boolean may = isSound && !hasGivenUpTerm && (isPreferred || lacksLeader(log));
            if (may != isEligible) {
                isEligible = may;
                log.eligible(may);
            }
        }

        private boolean lacksLeader(ReplicatedLog log) {
            String leader = log.status().leader();
            if (leader != null && !leader.equals(context.self())) {
                restartDelay();
            }
            return context.clusterClock().hasPassed(context.clusterClock().scaled(INCOMPLETE_DELAY), otherLeaderAt);
        }
    }
}
