package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.CompactedException;
import dev.natsbroker.broker.replication.GroupStatus;
import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.ServerBudget;
import dev.natsbroker.broker.replication.log.Entry;
import dev.natsbroker.broker.replication.log.LogIndex;
import dev.natsbroker.broker.replication.log.LogStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;

/**
 * The log appender of this transport. It pipelines a leader's entries to one follower as long as the in-flight window has capacity, and
 * reports the replies to Ratis. After a loss it probes with heartbeats until it finds where the follower's log matches. Owned by the worker;
 * Ratis starts and stops it, and any thread may read statistics.
 */
final class PipelinedAppender extends ThreadlessAppender {

    /** The collaborators that the appenders of a node share. */
    record Parts(
            GroupContext group,
            NodeTasks tasks,
            RatisServer ratis,
            LogStore store,
            PacketSender wire,
            GroupProgress progress,
            Followers followers) {}

    private static final int HEARTBEAT_TICKS = 2;
    private static final int REPEAT_TENTHS = 10;
    private static final int REQUEST_BYTES = 256 << 10;
    private static final int QUICK_REQUEST_BYTES = 1 << 20;
    private static final int WINDOW_BYTES = 2 << 20;

    private record Sent(long first, long last, int bytes, long nanos) {}

    private final GroupContext group;
    private final NodeTasks tasks;
    private final RatisServer ratis;
    private final LogStore store;
    private final PacketSender wire;
    private final GroupProgress progress;
    private final Followers followers;
    private final FollowerInfo follower;
    private final long term;
    private final FollowerLease lease;
    private final ServerBudget.Part window;
    private final Queue<Sent> unanswered = new ArrayDeque<>();
    private final AppendBatching batching = new AppendBatching(System.nanoTime());
    private final CommitSteps commitSteps = new CommitSteps(System.nanoTime());
    private volatile boolean isRunning = true;
    private int unansweredBytes;
    private long next;
    private boolean isProbing;
    private long staleCalls;
    private long notifiedCommitted = -1;
    private long awaitedCommit = -1;
    private long checkpoint = -1;
    private LogPosition acknowledged = LogPosition.START;
    /** The last entry that was sent again. The reply to a repetition does not show how long the write has taken. */
    private long repeated = -1;

    private long lastWriteNanos = Long.MAX_VALUE;
    private int idleTicks;
    private int stuckTicks;
    private int silentTicks;

    PipelinedAppender(Parts parts, LeaderState leader, FollowerInfo follower) {
        super(parts.ratis().division(), leader, follower);
        this.group = parts.group();
        this.tasks = parts.tasks();
        this.ratis = parts.ratis();
        this.store = parts.store();
        this.wire = parts.wire();
        this.progress = parts.progress();
        this.followers = parts.followers();
        this.follower = follower;
        this.term = ratis.info().getCurrentTerm();
        this.lease = new FollowerLease(group.leaseNanos());
        this.window =
                group.host.budgets().windowTo(Peers.serverOf(follower.getId())).newPart();
        this.next = follower.getNextIndex();
        this.isProbing = leader.isFollowerBootstrapping(follower);
        follower.setAttemptedToInstallSnapshot(); // Ratis admits no member before this is set
    }

    @Override
    public void start() {
        followers.add(this);
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    @Override
    public CompletableFuture<?> stopAsync() {
        isRunning = false;
        window.hold(0);
        followers.remove(this);
        return CompletableFuture.completedFuture(this);
    }

    @Override
    public void notifyLogAppender() {
        followers.flushSoon();
    }

    RaftPeerId id() {
        return follower.getId();
    }

    boolean isVoter() {
        return !getLeaderState().isFollowerBootstrapping(follower);
    }

    long matched() {
        return follower.getMatchIndex();
    }

    /** The index up to which the follower needs no entries, either for its log or for its state. */
    long checkpoint() {
        return Math.min(checkpoint, matched());
    }

    int silentTicks() {
        return silentTicks;
    }

    FollowerLease lease() {
        return lease;
    }

    GroupStatus.Follower status(long committed) {
        long silentNanos = follower.getLastRpcResponseTime().elapsedTime().toLong(TimeUnit.NANOSECONDS);
        return new GroupStatus.Follower(Peers.serverOf(id()), Math.max(0, committed - matched()), silentNanos);
    }

    void begin() {
        sendEntries();
        if (isProbing) {
            sendHeartbeat();
        }
    }

    void tick() {
        silentTicks++;
        if (!unanswered.isEmpty() && ++stuckTicks >= group.timeoutTicks(REPEAT_TENTHS)) {
            repeated = Math.max(repeated, next - 1);
            probeAt(unanswered.element().first());
        }
        if (++idleTicks >= HEARTBEAT_TICKS || isProbing) {
            sendHeartbeat();
        }
        if (!isVoter()) { // a busy Ratis would never check whether the joining member is gone
            getLeaderState().onFollowerSuccessAppendEntries(follower);
        }
    }

    /** The follower's expected response time. */
    long answerNanos(long nowNanos) {
        if (isProbing || !isVoter()) {
            return Long.MAX_VALUE;
        }
        Sent oldest = unanswered.peek();
        return Math.max(batching.usualNanos(), oldest == null ? 0 : nowNanos - oldest.nanos());
    }

    /** Whether it has entries that the leader has not written yet, or gets no more until then. */
    boolean isAheadOfLeadersDisk() {
        LogIndex log = store.logIndex();
        return matched() > store.durable()
                || (matched() == lastToSend(log) && matched() < log.last().index());
    }

    /** Whether the follower has written its last entries within {@code nanos}, and is not late with any other reply. */
    boolean writesWithin(long nanos) {
        return lastWriteNanos < nanos && answerNanos(System.nanoTime()) < nanos && group.nanos(silentTicks) < nanos;
    }

    /** Batches a new block whose commit does not depend on this follower. A follower that is catching up is not delayed. */
    void gather(long firstIndex, int bytes) {
        if (next == firstIndex || isGathering()) {
            batching.gather(bytes);
        }
    }

    private boolean isGathering() {
        return batching.isGathering(System.nanoTime());
    }

    /** Sends entries unless they are being batched; returns false if they are. */
    boolean sendIfDue() {
        if (isGathering()) {
            return false;
        }
        sendEntries();
        return true;
    }

    /** Sends as much as the window allows. Never blocks on disk I/O. */
    void sendEntries() {
        batching.endGathering();
        for (LogIndex log = store.logIndex(); maySend(log); ) {
            List<Entry> entries = store.recent(next, lastToSend(log), requestBytes());
            if (entries.isEmpty()) {
                tasks.execute(this::sendOldEntries);
                return;
            }
            sendNext(log, entries);
        }
    }

    /** A follower syncs and replies for each request. On a slow link, small ones renew the lease sooner. */
    private int requestBytes() {
        return Math.min(batching.isQuick() ? QUICK_REQUEST_BYTES : REQUEST_BYTES, windowBytes());
    }

    private int windowBytes() {
        return (int) window.limit(WINDOW_BYTES);
    }

    private void sendOldEntries() throws IOException {
        LogIndex log = store.logIndex();
        try {
            if (maySend(log)) {
                sendNext(log, store.read(next, lastToSend(log), REQUEST_BYTES));
                sendEntries();
            }
        } catch (CompactedException e) {
            probeAt(next);
        }
    }

    private boolean maySend(LogIndex log) {
        return isRunning
                && !isProbing
                && log.knows(next - 1)
                && next <= lastToSend(log)
                && unansweredBytes < Math.min(isCongested() ? REQUEST_BYTES : WINDOW_BYTES, windowBytes());
    }

    /**
     * In a group of two, the member being removed no longer stands for election once it has that entry. If the leader lost the entry in a
     * crash, it would not get that member's vote either.
     */
    private long lastToSend(LogIndex log) {
        Long unsynced = log.members().higherKey(store.durable());
        return unsynced != null && ratis.previousMembers().size() == 2
                ? unsynced - 1
                : log.last().index();
    }

    /** On a slow link a full window would delay each reply for longer than the lease that it renews. A slow disk delays no heartbeat. */
    private boolean isCongested() {
        Sent oldest = unanswered.peek();
        return oldest != null
                && System.nanoTime() - oldest.nanos() > group.leaseNanos()
                && lease.shortfallNanos() >= group.leaseNanos();
    }

    private void sendNext(LogIndex log, List<Entry> entries) {
        Sent sent = new Sent(next, next + entries.size() - 1, send(log.markAt(next - 1), entries), System.nanoTime());
        batching.sent(sent.nanos());
        unanswered.add(sent);
        setUnansweredBytes(unansweredBytes + sent.bytes());
        next = sent.last() + 1;
    }

    private void setUnansweredBytes(int bytes) {
        unansweredBytes = bytes;
        window.hold(bytes);
        if (!isRunning) { // Ratis may have stopped this appender meanwhile, on another thread
            window.hold(0);
        }
    }

    /** Sends the commit up to {@code index}, unless entries have already carried it. */
    void notifyCommitted(long index) {
        if (!isProbing && notifiedCommitted < Math.min(index, matched())) {
            sendHeartbeat();
        }
    }

    /** Sends the current commit index as soon as the follower has the entries. */
    void expedite() {
        awaitedCommit = group.events.committed();
        sendEntries();
        notifyCommitted(awaitedCommit);
    }

    private void sendHeartbeat() {
        LogIndex log = store.logIndex();
        if (next <= log.base().index()) {
            probeAt(log.base().index() + 1);
        }
        if (isRunning) {
            send(log.markAt(next - 1), List.of());
        }
    }

    private int send(LogPosition previous, List<Entry> entries) {
        long latest = group.events.committed();
        long committed = commitSteps.next(latest, entries.isEmpty() ? latest : awaitedCommit, System.nanoTime());
        AppendEntries request = new AppendEntries(
                term,
                lease.nextCall(),
                committed,
                progress.oldestCheckpoint(),
                previous,
                acknowledged,
                isVoter(),
                entries);
        wire.send(Packet.Kind.APPEND, id(), request.toParts());
        // A follower advances its commit index only up to its durable entries.
        notifiedCommitted = Math.min(committed, entries.isEmpty() ? matched() : previous.index() + entries.size());
        idleTicks = 0;
        return request.length();
    }

    void answered(AppendReply answer) throws IOException {
        if (answer.leaderTerm() != term || !isRunning) {
            return;
        }
        if (answer.term() > term) {
            followerHasTerm(answer.term());
            return;
        }
        silentTicks = 0;
        lease.answered(answer);
        checkpoint = answer.checkpoint();
        follower.updateLastRpcResponseTime();
        acknowledge(Math.max(answer.committed(), answer.fits() ? answer.index() : -1));
        if (answer.call() > staleCalls) {
            isProbing = false;
            if (!answer.fits()) {
                goBack(answer);
            }
        }
        sendIfDue();
        notifyCommitted(awaitedCommit);
    }

    /** Ratis ignores the term of a server that is being admitted, which would then reject this leader forever. */
    private void followerHasTerm(long higherTerm) throws IOException {
        if (!onFollowerTerm(higherTerm) && isRunning) {
            ratis.transferLeadership(null, group.timeoutNanos(REPEAT_TENTHS));
        }
    }

    private void acknowledge(long index) {
        LogIndex log = store.logIndex();
        if (index <= matched() || index > log.last().index()) {
            return;
        }
        lastWriteNanos = Long.MAX_VALUE;
        acknowledged = log.knows(index) ? log.markAt(index) : acknowledged;
        while (!unanswered.isEmpty() && unanswered.element().last() <= index) {
            Sent sent = unanswered.remove();
            setUnansweredBytes(unansweredBytes - sent.bytes());
            long took = System.nanoTime() - sent.nanos();
            batching.answered(took);
            lastWriteNanos = sent.last() > repeated ? took : Long.MAX_VALUE;
        }
        stuckTicks = 0;
        next = Math.max(next, index + 1);
        follower.updateMatchIndex(index);
        getLeaderState().onFollowerSuccessAppendEntries(follower);
        followers.flushSoon();
    }

    private void goBack(AppendReply answer) {
        LogIndex log = store.logIndex();
        probeAt(Math.min(answer.index(), next));
        if (next > log.base().index()) {
            sendHeartbeat();
        } else {
            long index = Math.max(
                    log.base().index(),
                    Math.min(
                            answer.checkpoint(),
                            Math.min(group.events.committed(), log.last().index())));
            wire.send(Packet.Kind.BASE, id(), log.baseAt(index).toBytes());
        }
    }

    private void probeAt(long index) {
        next = Math.max(index, matched() + 1);
        isProbing = true;
        staleCalls = lease.nextCall();
        unanswered.clear();
        setUnansweredBytes(0);
        stuckTicks = 0;
    }
}
