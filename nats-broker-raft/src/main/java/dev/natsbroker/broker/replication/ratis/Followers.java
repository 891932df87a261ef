package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.log.LogStore;
import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * The appenders of a leader. Decides which of them send a block immediately and which batch it, and tracks when a majority last responded.
 * Owned by the worker; Ratis adds and removes the appenders, and any thread may read statistics.
 */
final class Followers {

    private final GroupContext group;
    private final NodeTasks tasks;
    private final RatisServer ratis;
    private final LogStore store;
    private final GroupProgress progress;
    private final Syncer syncer;
    private final List<PipelinedAppender> appenders = new CopyOnWriteArrayList<>();
    private final AtomicBoolean willFlush = new AtomicBoolean();
    private final CommitNoticeDelay noticeDelay = new CommitNoticeDelay();

    Followers(
            GroupContext group,
            NodeTasks tasks,
            RatisServer ratis,
            LogStore store,
            GroupProgress progress,
            Syncer syncer) {
        this.group = group;
        this.tasks = tasks;
        this.ratis = ratis;
        this.store = store;
        this.progress = progress;
        this.syncer = syncer;
    }

    void add(PipelinedAppender appender) {
        appenders.add(appender);
        tasks.execute(appender::begin);
    }

    void remove(PipelinedAppender appender) {
        appenders.remove(appender);
    }

    Stream<PipelinedAppender> voters() {
        return appenders.stream().filter(PipelinedAppender::isVoter);
    }

    Optional<PipelinedAppender> voterOn(String server) {
        return voters().filter(voter -> Peers.serverOf(voter.id()).equals(server))
                .findAny();
    }

    Optional<PipelinedAppender> furthestVoter() {
        return voters().max(Comparator.comparingLong(PipelinedAppender::matched)
                .thenComparingInt(voter -> -voter.silentTicks()));
    }

    /** Whether a majority of the members has written more than this server, and responds within {@code nanos}. */
    boolean hasQuickMajority(long nanos) {
        long quick = voters().filter(voter -> voter.isAheadOfLeadersDisk() && voter.writesWithin(nanos))
                .count();
        return 2 * quick > ratis.members().size();
    }

    /** Called when Ratis appends a block of the given size, while the worker waits for that. */
    void appended(long index, int bytes) {
        long now = System.nanoTime();
        for (PipelinedAppender appender : appenders) {
            if (isNeededForCommit(appender, now)) {
                appender.sendEntries();
            } else {
                appender.gather(index, bytes);
            }
        }
        appenders.forEach(PipelinedAppender::sendIfDue);
    }

    /**
     * Whether the faster followers, with the leader unless its disk is slow, do not form a majority. A wrong guess delays a commit until the next
     * {@link #flush}.
     */
    private boolean isNeededForCommit(PipelinedAppender appender, long now) {
        long own = appender.answerNanos(now);
        int quicker = AppendBatching.outrunsLeader(own, syncer.syncNanos(now)) ? -1 : 0;
        for (PipelinedAppender other : appenders) {
            quicker += other.answerNanos(now) < own ? 1 : 0;
        }
        return 2 * quicker < appenders.size();
    }

    void answered(RaftPeerId follower, AppendReply answer) throws IOException {
        for (PipelinedAppender appender : appenders) {
            if (appender.id().equals(follower)) {
                appender.answered(answer);
            }
        }
    }

    /** Whether a commit may be waiting for this server's own disk; if not, a follower's reply will wake Ratis. For any thread. */
    boolean mayAwaitLeader() {
        boolean isAlone = true;
        boolean isAhead = false;
        for (PipelinedAppender appender : appenders) {
            isAlone &= !appender.isVoter();
            isAhead |= appender.matched() > group.events.committed();
        }
        return isAlone || isAhead;
    }

    /** Schedules sending the batched entries, and the commit index unless entries carry it. For any thread. */
    void flushSoon() {
        if (willFlush.compareAndSet(false, true)) {
            long committed = group.events.committed();
            tasks.schedule(() -> flush(committed), noticeDelay.nanos());
        }
    }

    private void flush(long committed) {
        willFlush.set(false);
        long everywhere = committed;
        boolean hasAdvanced = group.events.committed() > committed;
        for (PipelinedAppender appender : appenders) {
            if (hasAdvanced) {
                appender.sendIfDue();
            } else { // the log is idle, or a fast follower has stopped
                appender.sendEntries();
                appender.notifyCommitted(committed);
            }
            everywhere = Math.min(everywhere, appender.matched());
        }
        store.release(everywhere);
        if (hasAdvanced) {
            noticeDelay.busy(quickestAnswerNanos());
        } else {
            noticeDelay.quiet();
        }
        if (group.events.committed() > committed && !appenders.isEmpty()) {
            flushSoon();
        }
    }

    private long quickestAnswerNanos() {
        long now = System.nanoTime();
        long quickest = Long.MAX_VALUE;
        for (PipelinedAppender appender : appenders) {
            quickest = Math.min(quickest, appender.answerNanos(now));
        }
        return quickest;
    }

    void tick() {
        appenders.forEach(PipelinedAppender::tick);
        if (ratis.info().isLeaderReady()) {
            progress.oldestCheckpoint(
                    appenders.stream().mapToLong(PipelinedAppender::checkpoint).reduce(group.dispensable(), Math::min));
        }
    }

    /** The number of ticks since a majority responded. A member that Ratis is removing has no appender. */
    long majoritySilentTicks() {
        return leastOfMajority(PipelinedAppender::silentTicks, 0);
    }

    /** What is left of the leases that a majority has granted; not positive if they have ended. For any thread. */
    long leaseNanos() {
        return group.leaseNanos() - leastOfMajority(appender -> appender.lease().shortfallNanos(), Long.MAX_VALUE);
    }

    /** The round trip to a majority if it responds, but too late to grant a lease; otherwise 0. For any thread. */
    long lateNanos() {
        long silentTicksMax = group.timeoutTicks(RatisSettings.ELECTION_TENTHS_MAX);
        long nanos = leastOfMajority(
                appender -> appender.silentTicks() < silentTicksMax
                        ? appender.lease().lateNanos()
                        : Long.MAX_VALUE,
                Long.MAX_VALUE);
        return nanos == Long.MAX_VALUE ? 0 : nanos;
    }

    /** The least value that a majority does not exceed, in both parts of a joint configuration. The leader's own is 0. */
    private long leastOfMajority(ToLongFunction<PipelinedAppender> value, long withoutAppender) {
        return Math.max(
                leastOfMajority(ratis.members(), value, withoutAppender),
                leastOfMajority(ratis.previousMembers(), value, withoutAppender));
    }

    private long leastOfMajority(
            List<RaftPeerId> members, ToLongFunction<PipelinedAppender> value, long withoutAppender) {
        long[] values = new long[members.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = members.get(i).equals(ratis.self()) ? 0 : withoutAppender;
            for (PipelinedAppender appender : appenders) {
                if (appender.id().equals(members.get(i))) {
                    values[i] = value.applyAsLong(appender);
                }
            }
        }
        Arrays.sort(values);
        return values.length == 0 ? 0 : values[values.length / 2];
    }
}
