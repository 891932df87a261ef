package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.ForgottenException;
import dev.natsbroker.broker.replication.GroupStatus;
import dev.natsbroker.broker.replication.LogMark;
import dev.natsbroker.broker.replication.log.Entry;
import dev.natsbroker.broker.replication.log.Outline;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.FollowerInfo;

/**
 * Sends a leader's entries to one follower, without waiting for answers as long as a window has room. After a loss it probes with heartbeats
 * until it knows where the follower's log fits. Owned by the worker; any thread may ask for figures.
 */
final class Feed {
    private static final int HEARTBEAT_TICKS = 2;
    private static final int REPEAT_TICKS = 10;
    private static final int REQUEST_BYTES = 256 << 10;
    private static final int WINDOW_BYTES = 2 << 20;

    private record Sent(long first, long last, int bytes, long nanos) {}

    private final Engine engine;
    private final Appender appender;
    private final FollowerInfo follower;
    private final long term;
    private final Queue<Sent> unanswered = new ArrayDeque<>();
    private final FeedPace pace = new FeedPace(System.nanoTime());
    private int unansweredBytes;
    private long next;
    private boolean isProbing;
    private long staleCalls;
    private long toldCommitted = -1;
    private long awaitedCommit = -1;
    private long checkpoint = -1;
    private LogMark acknowledged = LogMark.START;
    private int idleTicks;
    private int stuckTicks;
    private int silentTicks;

    Feed(Engine engine, Appender appender) {
        this.engine = engine;
        this.appender = appender;
        this.follower = appender.getFollower();
        this.term = engine.info().getCurrentTerm();
        this.next = follower.getNextIndex();
        this.isProbing = !isVoter();
        follower.setAttemptedToInstallSnapshot(); // Ratis admits nobody before
    }

    RaftPeerId id() {
        return follower.getId();
    }

    boolean isVoter() {
        return !appender.getLeaderState().isFollowerBootstrapping(follower);
    }

    long matched() {
        return follower.getMatchIndex();
    }

    /** Up to which index the follower needs no log, neither for its own nor for its state. */
    long checkpoint() {
        return Math.min(checkpoint, matched());
    }

    int silentTicks() {
        return silentTicks;
    }

    GroupStatus.Follower status(long committed) {
        long silentNanos = follower.getLastRpcResponseTime().elapsedTime().toLong(TimeUnit.NANOSECONDS);
        return new GroupStatus.Follower(Peers.serverOf(id()), Math.max(0, committed - matched()), silentNanos);
    }

    void start() {
        sendEntries();
        if (isProbing) {
            sendHeartbeat();
        }
    }

    void tick() {
        silentTicks++;
        if (!unanswered.isEmpty() && ++stuckTicks >= REPEAT_TICKS) {
            probeAt(unanswered.element().first());
        }
        if (++idleTicks >= HEARTBEAT_TICKS || isProbing) {
            sendHeartbeat();
        }
        if (!isVoter()) { // a busy Ratis would never look whether the newcomer has gone
            appender.getLeaderState().onFollowerSuccessAppendEntries(follower);
        }
    }

    /** How long the follower is expected to take for an answer. */
    long answerNanos(long nowNanos) {
        if (isProbing || !isVoter()) {
            return Long.MAX_VALUE;
        }
        Sent oldest = unanswered.peek();
        return Math.max(pace.usualNanos(), oldest == null ? 0 : nowNanos - oldest.nanos());
    }

    /** Notes a new block that no commit needs this follower for. One that is catching up is not slowed down. */
    void gather(long firstIndex, int bytes) {
        if (next == firstIndex || isGathering()) {
            pace.gather(bytes);
        }
    }

    private boolean isGathering() {
        return pace.isGathering(System.nanoTime());
    }

    /** Sends entries unless they are being gathered; returns false if they are. */
    boolean sendIfDue() {
        if (isGathering()) {
            return false;
        }
        sendEntries();
        return true;
    }

    /** Sends what the window has room for. Never waits for the device. */
    void sendEntries() {
        pace.endGathering();
        for (Outline log = engine.store.outline(); maySend(log); ) {
            List<Entry> entries = engine.store.recent(next, log.last().index(), REQUEST_BYTES);
            if (entries.isEmpty()) {
                engine.execute(this::sendOldEntries);
                return;
            }
            sendNext(log, entries);
        }
    }

    private void sendOldEntries() throws IOException {
        Outline log = engine.store.outline();
        try {
            if (maySend(log)) {
                sendNext(log, engine.store.read(next, log.last().index(), REQUEST_BYTES));
                sendEntries();
            }
        } catch (ForgottenException e) {
            probeAt(next);
        }
    }

    private boolean maySend(Outline log) {
        return appender.isRunning()
                && !isProbing
                && log.knows(next - 1)
                && log.knows(next)
                && unansweredBytes < WINDOW_BYTES;
    }

    private void sendNext(Outline log, List<Entry> entries) {
        Sent sent = new Sent(next, next + entries.size() - 1, send(log.markAt(next - 1), entries), System.nanoTime());
        pace.sent(sent.nanos());
        unanswered.add(sent);
        unansweredBytes += sent.bytes();
        next = sent.last() + 1;
    }

    /** Tells of a commit up to {@code index}, unless entries have taken the news along. */
    void tellCommitted(long index) {
        if (!isProbing && toldCommitted < Math.min(index, matched())) {
            sendHeartbeat();
        }
    }

    /** Tells of the present commit as soon as the follower has its entries. */
    void hurry() {
        awaitedCommit = engine.seat.events.committed();
        sendEntries();
        tellCommitted(awaitedCommit);
    }

    private void sendHeartbeat() {
        Outline log = engine.store.outline();
        if (next <= log.base().index()) {
            probeAt(log.base().index() + 1);
        }
        if (appender.isRunning()) {
            send(log.markAt(next - 1), List.of());
        }
    }

    private int send(LogMark previous, List<Entry> entries) {
        long committed = engine.seat.events.committed();
        Append request = new Append(
                term,
                engine.leadership.nextCall(),
                committed,
                engine.oldestCheckpoint,
                previous,
                acknowledged,
                isVoter(),
                entries);
        engine.wire.send(Packet.Kind.APPEND, id(), request.toParts());
        // A follower takes a commit only as far as it has the entries on disk.
        toldCommitted = Math.min(committed, entries.isEmpty() ? matched() : previous.index() + entries.size());
        idleTicks = 0;
        return request.length();
    }

    void answered(Appended answer) {
        if (answer.leaderTerm() != term || !appender.isRunning()) {
            return;
        }
        if (answer.term() > term) {
            engine.internals.stepDown(answer.term());
            return;
        }
        silentTicks = 0;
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
        tellCommitted(awaitedCommit);
    }

    private void acknowledge(long index) {
        Outline log = engine.store.outline();
        if (index <= matched() || index > log.last().index()) {
            return;
        }
        acknowledged = log.knows(index) ? log.markAt(index) : acknowledged;
        while (!unanswered.isEmpty() && unanswered.element().last() <= index) {
            Sent sent = unanswered.remove();
            unansweredBytes -= sent.bytes();
            pace.answered(System.nanoTime() - sent.nanos());
        }
        stuckTicks = 0;
        next = Math.max(next, index + 1);
        follower.updateMatchIndex(index);
        if (!isVoter()) {
            appender.getLeaderState().onFollowerSuccessAppendEntries(follower);
        } else if (Math.min(index, engine.store.durable()) > engine.seat.events.committed()) {
            engine.internals.updateCommit();
        }
        engine.leadership.tellSoon();
    }

    private void goBack(Appended answer) {
        Outline log = engine.store.outline();
        probeAt(Math.min(answer.index(), next));
        if (next > log.base().index()) {
            sendHeartbeat();
        } else {
            long index = Math.max(
                    log.base().index(),
                    Math.min(
                            answer.checkpoint(),
                            Math.min(engine.seat.events.committed(), log.last().index())));
            engine.wire.send(Packet.Kind.BASE, id(), log.baseAt(index).toBytes());
        }
    }

    private void probeAt(long index) {
        next = Math.max(index, matched() + 1);
        isProbing = true;
        staleCalls = engine.leadership.nextCall();
        unanswered.clear();
        unansweredBytes = 0;
        stuckTicks = 0;
    }
}
