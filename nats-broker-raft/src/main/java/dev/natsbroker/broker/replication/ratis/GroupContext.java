package dev.natsbroker.broker.replication.ratis;

import static java.util.Objects.requireNonNull;

import dev.natsbroker.broker.replication.Consensus.Membership;
import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.RateLimitedWarning;
import dev.natsbroker.broker.replication.ReplicatedLog;
import dev.natsbroker.broker.replication.ServerBudget;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicReference;

/** This server's state in a group that outlives the individual nodes of its replica, mainly what the owner has requested. Thread-safe. */
final class GroupContext {

    /** See {@link ReplicatedLog#members}. */
    record Roster(Set<String> admitted, Set<String> removed) {}

    final Host host;
    final Membership membership;
    final Events events;
    final String topic;

    /** Owns the node. Blocks on disk I/O only for votes and for followers that are far behind. */
    final ReplicaExecutor worker;

    /** Reads and deletes old entries, and writes generations. */
    final ScheduledThreadPoolExecutor background;

    final ServerBudget.Part files;
    final ServerBudget.Part recent;

    volatile Roster livePeers;
    volatile boolean isEligible;

    /** Whether a leader has reported that this replica is not a member, and no leader has sent it anything since. */
    volatile boolean isRemoved;

    private volatile boolean hasReleasedLog;
    private final AtomicReference<LogPosition> checkpoint;
    private final RateLimitedWarning warnings;

    GroupContext(Host host, Membership membership, ReplicatedLog.Listener listener) {
        this.host = host;
        this.membership = membership;
        this.events =
                new Events(listener, e -> warnRarely("failed to deliver an event: " + e + ". Please report this"));
        this.topic = "raft-" + membership.group();
        this.livePeers = new Roster(Set.copyOf(membership.initialMembers().keySet()), Set.of());
        this.checkpoint = new AtomicReference<>(membership.checkpoint());
        this.warnings = new RateLimitedWarning(line -> host.log().write(Level.WARNING, line));
        this.worker = new ReplicaExecutor(newExecutor("nats-raft"));
        this.background = newExecutor("nats-raft-files");
        this.files = host.budgets().files.newPart();
        this.recent = host.budgets().recent.newPart();
    }

    /** The threads that Ratis starts from these are daemons as well. */
    Thread newThread(String job, Runnable task) {
        Thread thread = new Thread(task, job + "-" + membership.group());
        thread.setDaemon(true);
        return thread;
    }

    private ScheduledThreadPoolExecutor newExecutor(String job) {
        var executor = new ScheduledThreadPoolExecutor(
                1, task -> newThread(job, task), new ThreadPoolExecutor.DiscardPolicy());
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        return executor;
    }

    LogPosition checkpoint() {
        return requireNonNull(checkpoint.get());
    }

    /** Whether the owner has released a checkpoint since the start. The one that it has started from may be one whose log it keeps on purpose. */
    boolean hasReleasedLog() {
        return hasReleasedLog;
    }

    void checkpointed(LogPosition mark) {
        hasReleasedLog = true;
        checkpoint.updateAndGet(before -> mark.index() > before.index() ? mark : before);
    }

    /** The index up to which the owner no longer needs the log. */
    long dispensable() {
        return Math.min(checkpoint().index(), events.committed());
    }

    /** Formats a log message about this group. */
    String line(String text) {
        return "JetStream cluster group '" + membership.group() + "' " + text;
    }

    void log(Level level, String text) {
        host.log().write(level, line(text));
    }

    long nanos(int ticks) {
        return host.tuning().nanos(ticks);
    }

    long timeoutNanos(int tenths) {
        return host.tuning().timeoutNanos(tenths);
    }

    long timeoutTicks(int tenths) {
        return host.tuning().timeoutTicks(tenths);
    }

    long leaseNanos() {
        return host.tuning().leaseNanos();
    }

    void warnRarely(String text) {
        warnings.warn(line(text));
    }
}
