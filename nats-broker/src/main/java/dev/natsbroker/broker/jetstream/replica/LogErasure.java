package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.jetstream.peer.ClusterClock;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.ReplicatedLog;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Deletes the entries that may hold erased messages from a replica's log, once a checkpoint has made them redundant. The manifest names the last
 * of them, so that a restart resumes the work. Owned by the replica's lane.
 */
final class LogErasure {

    /** How long the entries are kept for a replica that lacks them. One that returns later skips them, and fetches what it has missed. */
    private static final Duration GRACE = Duration.ofSeconds(30);

    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final Duration OVERDUE = Duration.ofMinutes(1);

    private record Due(long index, long sinceNanos) {}

    private final ReplicaScope replica;
    private final ClusterClock clock;
    private final ReplicaState state;
    private final Deque<Due> due = new ArrayDeque<>();
    private long latest = LogPosition.START.index();
    private long retryAt;
    private boolean isRunning;
    private boolean hasWarned;

    LogErasure(ReplicaScope replica, ReplicaState state) {
        this.replica = replica;
        this.clock = replica.context().clusterClock();
        this.state = state;
        this.retryAt = clock.nanoTime();
    }

    /** Takes the next step, if there is any; {@code manifest} is that of the last checkpoint. */
    void review(ReplicatedLog log, Manifest manifest) {
        if (manifest.lastErased() > latest) {
            latest = manifest.lastErased();
            due.add(new Due(latest, clock.nanoTime()));
        }
        if (due.isEmpty() || isRunning || clock.nanoTime() - retryAt < 0) {
            return;
        }
        Due last = null;
        for (Due each : due) {
            if (!isDispensable(each)) {
                break;
            }
            last = each;
        }
        if (last != null) {
            erase(log, last.index);
        } else {
            warnIfOverdue(log, "a majority of the replicas is offline or incomplete, and may need that log");
        }
    }

    private boolean isDispensable(Due entries) {
        return state.isAppliedEverywhere(entries.index)
                || clock.hasPassed(GRACE, entries.sinceNanos) && state.mayForget(entries.index);
    }

    private void erase(ReplicatedLog log, long index) {
        isRunning = true;
        log.erase(index)
                .whenCompleteAsync(
                        (done, failure) -> {
                            isRunning = false;
                            if (failure == null) {
                                due.removeIf(each -> each.index <= index);
                                hasWarned = false;
                            } else {
                                retryAt = clock.nanoTime() + RETRY.toNanos();
                                warnIfOverdue(log, "of " + Retries.causeOf(failure));
                            }
                        },
                        replica.lane());
    }

    /** After a restart the entries are usually gone already. */
    private void warnIfOverdue(ReplicatedLog log, String reason) {
        Due oldest = due.element();
        if (!hasWarned
                && clock.hasPassed(OVERDUE, oldest.sinceNanos)
                && log.status().stored().first() <= oldest.index) {
            hasWarned = true;
            replica.context()
                    .log()
                    .warn(Replica.logPrefix(replica.group()) + "may still have erased messages in its log, because "
                            + reason + ". It keeps trying; check the group's servers and their free space");
        }
    }
}
