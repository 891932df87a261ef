package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.CommittedBlocks;
import dev.natsbroker.broker.replication.GroupStatus;
import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.ReplicatedLog;
import dev.natsbroker.broker.replication.log.LogStore;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The owner's facade of a replica: dispatches each call to the right thread and node. Thread-safe. */
final class RatisReplica implements ReplicatedLog {
    /** Times out a leadership transfer whose node has stopped meanwhile. */
    private static final int TRANSFER_MARGIN_TENTHS = 30;

    private final GroupContext group;
    private final NodeSupervisor supervisor;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    RatisReplica(GroupContext group) {
        this.group = group;
        this.supervisor = new NodeSupervisor(group);
    }

    void open() throws IOException {
        try {
            await(supervisor::open);
        } catch (CompletionException e) {
            close();
            throw new IOException(
                    group.line("cannot open its log in " + group.membership.directory() + ": " + e.getCause()), e);
        }
    }

    @Override
    public void propose(long term, byte[] block) {
        RaftNode node = supervisor.node();
        if (node != null) {
            node.tasks.execute(() -> group.events.leads(term), () -> node.proposals.propose(term, block));
        }
    }

    @Override
    public CompletableFuture<CommittedBlocks> read(LogPosition after, int bytesMax) {
        LogStore store = supervisor.store();
        long committed = store == null ? -1 : group.events.committedIn(store);
        if (store == null || after.index() >= committed) {
            return CompletableFuture.completedFuture(new CommittedBlocks(List.of(), after));
        }
        store.release(after.index());
        CompletableFuture<CommittedBlocks> piece = new CompletableFuture<>();
        read(store::recent, after, committed, bytesMax, piece);
        if (!piece.isDone()) {
            group.background.execute(() -> read(store::read, after, committed, bytesMax, piece));
            if (isClosed.get()) {
                piece.completeExceptionally(new IllegalStateException(group.line("is closed")));
            }
        }
        return piece;
    }

    private void read(
            Blocks.Source source,
            LogPosition after,
            long committed,
            int bytesMax,
            CompletableFuture<CommittedBlocks> piece) {
        RaftNode node = supervisor.node();
        try {
            CommittedBlocks blocks = Blocks.read(source, after, committed, bytesMax);
            if (blocks != null) {
                piece.complete(blocks);
            }
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            if (e instanceof IOException && node != null) {
                // The next open determines whether the log is damaged.
                node.tasks.fail(new IOException(e.getMessage(), e));
            }
            piece.completeExceptionally(e);
        }
    }

    @Override
    public void notifyCommitted(String server) {
        RaftNode node = supervisor.node();
        if (node != null) {
            node.tasks.execute(() -> true, () -> node.followers.voterOn(server).ifPresent(PipelinedAppender::expedite));
        }
    }

    @Override
    public void checkpointed(LogPosition mark) {
        group.checkpointed(mark);
        RaftNode node = supervisor.node();
        if (node != null) {
            group.background.execute(() -> forget(node));
        }
    }

    private void forget(RaftNode node) {
        try {
            node.compaction.compact();
        } catch (IOException | RuntimeException e) {
            node.tasks.fail(e);
        }
    }

    @Override
    public CompletableFuture<Void> erase(long index) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        group.background.execute(() -> erase(index, done));
        if (isClosed.get()) {
            done.completeExceptionally(new IllegalStateException(group.line("is closed")));
        }
        return done;
    }

    private void erase(long index, CompletableFuture<Void> done) {
        RaftNode node = supervisor.node();
        if (node == null || index > group.events.committedIn(node.store())) {
            done.completeExceptionally(new IllegalStateException(group.line("does not have entry " + index + " yet")));
            return;
        }
        try {
            if (node.store().erase(index)) {
                done.complete(null);
            } else {
                done.completeExceptionally(
                        new IOException(group.line("has no space to rewrite its log, or cannot delete a file of it")));
            }
        } catch (IOException | RuntimeException e) {
            node.tasks.fail(e);
            done.completeExceptionally(e);
        }
    }

    @Override
    public void eligible(boolean isEligible) {
        group.isEligible = isEligible;
        RaftNode node = supervisor.node();
        if (node != null) {
            node.reviewSoon();
        }
    }

    @Override
    public CompletableFuture<Void> transferLeadership(String server, String reason) {
        RaftNode node = supervisor.node();
        if (node == null) {
            return CompletableFuture.failedFuture(new IllegalStateException(group.line("is not led by this server")));
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        node.tasks.execute(() -> node.leaderRole
                .transferLeadership(server, reason)
                .whenComplete((nothing, failure) -> {
                    if (failure == null || server.equals(node.leader())) {
                        done.complete(null);
                    } else {
                        done.completeExceptionally(
                                failure instanceof CompletionException ? failure.getCause() : failure);
                        node.tasks.execute(node.proposals::writeWaiting);
                    }
                }));
        return done.orTimeout(
                node.leaderRole.transferNanos() + group.timeoutNanos(TRANSFER_MARGIN_TENTHS), TimeUnit.NANOSECONDS);
    }

    @Override
    public void members(Set<String> servers, Set<String> removed) {
        group.livePeers = new GroupContext.Roster(Set.copyOf(servers), Set.copyOf(removed));
    }

    @Override
    public Duration lease() {
        RaftNode node = supervisor.node();
        return node == null ? Duration.ZERO : node.lease();
    }

    @Override
    public Duration roundTripBeyondLease() {
        RaftNode node = supervisor.node();
        return node == null ? Duration.ZERO : Duration.ofNanos(node.followers.lateNanos());
    }

    @Override
    public GroupStatus status() {
        return isClosed.get() ? GroupStatus.UNKNOWN : supervisor.status();
    }

    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            await(supervisor::close);
            group.recent.hold(0);
            group.background.execute(() -> group.files.hold(0)); // after a compaction that still runs
            group.worker.shutdown();
            group.background.shutdown();
        }
    }

    private void await(NodeTasks.Task task) {
        Runnable unchecked = () -> {
            try {
                task.run();
            } catch (IOException e) {
                throw new CompletionException(e);
            }
        };
        CompletableFuture.runAsync(unchecked, group.worker).join();
    }
}
