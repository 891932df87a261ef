package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.group.GroupLeader;
import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.meta.Assignment;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The streams of a group during one term of this server. Owned by the control lane. */
final class ReplicatedStreamOwner extends StreamOwner {

    private final ClusterContext cluster;
    private final GroupMembership membership;
    private final GroupLeader lead;
    private final Instant since;
    private final Set<StreamKey> started = new HashSet<>();
    private @Nullable GroupTransfer transfer;
    private boolean isOnHold;

    /** Shared by all callers that arrive before it starts. */
    private @Nullable CompletableFuture<Boolean> nextConfirmation;

    ReplicatedStreamOwner(ClusterContext cluster, GroupMembership membership, GroupLeader lead) {
        super(lead.takeCopies());
        this.cluster = cluster;
        this.membership = membership;
        this.lead = lead;
        this.isOnHold = membership.lacksMembers();
        this.since = cluster.now();
    }

    GroupMembership membership() {
        return membership;
    }

    long term() {
        return lead.term();
    }

    /** Records that a stream starts; returns whether it does so for the first time in this term. */
    boolean noteStartOf(StreamKey key) {
        return started.add(key);
    }

    @Override
    void forget(StreamKey key) {
        super.forget(key);
        started.remove(key);
    }

    boolean isResting() {
        return transfer != null && transfer.isResting();
    }

    /** Starts a {@link GroupTransfer}, or joins the one that is in progress. */
    CompletableFuture<Boolean> transferLeadership(String server, String reason, Runnable onChange) {
        if (transfer == null || !isHandingOver()) {
            transfer = new GroupTransfer(cluster, membership, lead, server, reason, onChange);
            transfer.start();
        }
        return transfer.result();
    }

    /** What a sole member acknowledged would be on one disk only. */
    @Override
    boolean isOnHold() {
        return isOnHold;
    }

    /** Returns whether the hold has just ended. */
    boolean reviewHold() {
        boolean wasOnHold = isOnHold;
        isOnHold = wasOnHold && membership.lacksMembers();
        return wasOnHold && !isOnHold;
    }

    boolean isHandingOver() {
        return transfer != null && transfer.state() != GroupTransfer.Step.FAILED;
    }

    /** See {@link GroupLeader#importStore}. */
    CompletableFuture<StreamReplica> importStore(long revision, long number, byte @Nullable [] description) {
        return cluster.onControl(lead.importStore(revision, number, description));
    }

    /** See {@link GroupLeader#freeze}. */
    CompletableFuture<Long> freeze(long revision, long number) {
        return cluster.onControl(lead.freeze(revision, number))
                .whenComplete((position, failure) -> membership.notifyCommitted());
    }

    @Override
    boolean holds(Assignment assignment) {
        return assignment.group() == membership.group().id();
    }

    @Override
    boolean accepts(long revision) {
        return revision >= lead.fence() && !isResting();
    }

    @Override
    CompletableFuture<StreamReplica> create(long revision, long number, StreamDefinition definition) {
        return lead.create(revision, number, definition);
    }

    @Override
    CompletableFuture<Boolean> drop(long revision, long number, StreamReplica copy, boolean livesOn) {
        return lead.drop(revision, number, livesOn);
    }

    @Override
    <T> CompletableFuture<T> act(long revision, Supplier<CompletableFuture<T>> work) {
        return lead.act(revision, work);
    }

    @Override
    CompletableFuture<Boolean> confirm() {
        if (nextConfirmation == null) {
            nextConfirmation = CompletableFuture.runAsync(() -> nextConfirmation = null, cluster.control())
                    .thenCompose(begun -> lead.confirm());
        }
        return nextConfirmation;
    }

    @Override
    ClusterInfo describe(StreamKey key) {
        return new ClusterInfos(cluster).ofGroup(key, membership, since);
    }
}
