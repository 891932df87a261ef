package dev.natsbroker.broker.replication.ratis;

import java.lang.System.Logger.Level;
import java.time.Duration;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/** Logs why this server has become the leader of its group, and why it no longer is. Ratis does not tell. Owned by the worker. */
final class LeaderChanges {
    private static final long NO_TERM = -1;

    /** Ratis gives up on a majority after 12 tenths of real time, in which a busy server counts fewer ticks. */
    private static final int SILENT_MAJORITY_TENTHS = 5;

    private final GroupContext group;
    private final GroupProgress progress;

    private long ledTerm = NO_TERM;
    private @Nullable String intent;
    private long majoritySilentTicks;
    private long awakeAtNanos = System.nanoTime();
    private long pauseNanos;
    private long pauseEndNanos;

    /** The latest leader that this replica has known, which may be itself. */
    private @Nullable String predecessor;

    private long handedOverTerm = NO_TERM;

    LeaderChanges(GroupContext group, GroupProgress progress) {
        this.group = group;
        this.progress = progress;
    }

    /** Called at least once a tick, so a longer gap is a pause. */
    void review(long term, @Nullable RaftPeerId leader, boolean isLeader) {
        long now = System.nanoTime();
        if (now - awakeAtNanos >= group.timeoutNanos(RatisSettings.ELECTION_TENTHS_MIN)) {
            pauseNanos = now - awakeAtNanos;
            pauseEndNanos = now;
        }
        awakeAtNanos = now;
        if (ledTerm != NO_TERM && !(isLeader && term == ledTerm)) {
            lost(reasonOfLoss(now));
        }
        if (leader != null && !isLeader && !Peers.serverOf(leader).equals(group.host.name())) {
            predecessor = Peers.serverOf(leader);
        }
    }

    /** The leader of {@code term} has asked this replica to take over. */
    void handedOver(RaftPeerId leader, long term) {
        predecessor = Peers.serverOf(leader);
        handedOverTerm = term + 1;
    }

    void elected(long term) {
        group.log(Level.INFO, "is led by this server in term " + term + ": " + reasonOfElection(term));
        ledTerm = term;
        intent = null;
        predecessor = group.host.name();
    }

    private String reasonOfElection(long term) {
        if (predecessor == null) {
            return "it has had no leader since this replica started";
        }
        if (predecessor.equals(group.host.name())) {
            return "it has had no other leader since this server's last term";
        }
        return term == handedOverTerm
                ? "server '" + predecessor + "' has handed over"
                : "server '" + predecessor + "' has been silent for " + millis(group.nanos(1) * progress.silentTicks());
    }

    /** @param reason why this server is giving up its term; null if it keeps it after all */
    void intend(@Nullable String reason) {
        intent = reason;
    }

    void majoritySilent(long ticks) {
        majoritySilentTicks = ticks;
    }

    void closed() {
        if (ledTerm != NO_TERM) {
            lost(intent != null ? intent : "its replica has stopped");
        }
    }

    private String reasonOfLoss(long now) {
        if (intent != null) {
            return intent;
        }
        if (pauseNanos > 0 && now - pauseEndNanos < group.timeoutNanos(RatisSettings.ELECTION_TENTHS_MAX)) {
            return "this process was paused or overloaded for " + millis(pauseNanos)
                    + ". If that recurs, raise jetstream.election_timeout";
        }
        return majoritySilentTicks >= group.timeoutTicks(SILENT_MAJORITY_TENTHS)
                ? "no majority has responded for " + millis(group.nanos(1) * majoritySilentTicks)
                : "another server has begun a later term";
    }

    private void lost(String reason) {
        group.log(Level.INFO, "is no longer led by this server after term " + ledTerm + ": " + reason);
        ledTerm = NO_TERM;
    }

    private static String millis(long nanos) {
        return Duration.ofNanos(nanos).toMillis() + " ms";
    }
}
