package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.group.GroupLeader;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.operation.OperationState;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The transfer of a group's leadership, on its leader. The streams stop first, so that all their changes are committed. If this server fails,
 * the others hold an election as usual. Owned by the control lane.
 */
final class GroupTransfer extends ClusterOperation<GroupTransfer.Step> {
    enum Step implements OperationState<Step> {
        /** The streams end their subscriptions. */
        WITHDRAWING,
        /** They serve their in-flight requests. */
        DRAINING,
        /** They stop, and their changes are committed. */
        STOPPING,
        /** The successor is elected. */
        TRANSFERRING,
        DONE,
        /** The streams run here again. */
        FAILED;

        @Override
        public Set<Step> successors() {
            return switch (this) {
                case WITHDRAWING -> Set.of(DRAINING, FAILED);
                case DRAINING -> Set.of(STOPPING, FAILED);
                case STOPPING -> Set.of(TRANSFERRING, FAILED);
                case TRANSFERRING -> Set.of(DONE, FAILED);
                case DONE, FAILED -> Set.of();
            };
        }
    }

    private final GroupMembership membership;
    private final GroupLeader lead;
    private final String successor;
    private final String reason;
    private final Runnable onChange;

    /** @param onChange is notified when the streams are not served any more, and if they have to be served again */
    GroupTransfer(
            ClusterContext cluster,
            GroupMembership membership,
            GroupLeader lead,
            String successor,
            String reason,
            Runnable onChange) {
        super(cluster, "leadership transfer", new StreamKey("", ""), Step.WITHDRAWING, Step.FAILED);
        this.membership = membership;
        this.lead = lead;
        this.successor = successor;
        this.reason = reason;
        this.onChange = onChange;
    }

    /** Whether the streams must not run. That lasts beyond a success: the notification that the term has ended may come later. */
    boolean isResting() {
        return state() == Step.STOPPING || state() == Step.TRANSFERRING || state() == Step.DONE;
    }

    @Override
    protected CompletableFuture<Step> work(Step step) {
        return switch (step) {
            case WITHDRAWING -> then(lead.withdraw(), Step.DRAINING);
            case DRAINING -> then(new RequestDrain(cluster).await(), Step.STOPPING);
            case STOPPING -> {
                onChange.run();
                yield then(lead.rest(), Step.TRANSFERRING);
            }
            case TRANSFERRING -> then(membership.transferLeadership(successor, reason), Step.DONE);
            case DONE, FAILED -> throw new IllegalStateException(step + " is final");
        };
    }

    @Override
    protected String awaited(Step step) {
        String group = ClusterInfos.nameOf(membership);
        return step == Step.TRANSFERRING ? "server '" + successor + "' to lead " + group : "the streams of " + group;
    }

    @Override
    protected void cleanUp() {
        onChange.run();
    }
}
