package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.meta.GroupRecord;
import dev.natsbroker.broker.jetstream.meta.MetaGroup;
import dev.natsbroker.broker.jetstream.peer.Continuation;
import dev.natsbroker.broker.jetstream.peer.MetaEpoch;
import dev.natsbroker.broker.jetstream.replica.ReplicaTransfer;
import dev.natsbroker.broker.replication.Consensus;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * This server's replica of the group that {@code group} continues.
 *
 * @param group the group that is about to be opened
 */
record PredecessorReplica(ClusterContext cluster, StoreIdentity identity, GroupRecord group) {

    /** Whether the replica becomes that of the new group. One that may have committed more than the survivor's must not. */
    boolean isTakenOver() {
        Continuation how = group.continuation();
        return how != null && (how.isLossless() || isSurvivor(how));
    }

    private boolean isSurvivor(Continuation how) {
        return how.survivor().equals(cluster.self()) && how.store().equals(identity.store());
    }

    /** Takes the replica over, unless that is already done. Called in the background, while neither replica is open. */
    void takeOver() throws IOException {
        Continuation how = group.continuation();
        if (how == null || !isTakenOver()) {
            return;
        }
        boolean isMeta = group.id() == MetaGroup.ID;
        ReplicaTransfer.Place earlier =
                place(isMeta ? MetaEpoch.nameOf(how.earlier()) : Long.toString(how.earlier()), how.initialMembers());
        ReplicaTransfer.Place next = place(
                isMeta ? MetaEpoch.nameOf(epochAfter(how.earlier())) : Long.toString(group.id()),
                group.initialMembers());
        new ReplicaTransfer(cluster.replicas(), earlier, next)
                .run(roleIn(how), !isMeta && identity.hasTakenPart(group));
    }

    /** The store may have recorded an even later epoch by now. */
    private long epochAfter(long earlier) {
        List<Long> history = identity.epoch().history();
        return history.get(history.indexOf(earlier) + 1);
    }

    private Consensus.Role roleIn(Continuation how) {
        if (!isSurvivor(how)) {
            return Consensus.Role.NEWCOMER;
        }
        return how.isLossless() ? Consensus.Role.SOLE_MEMBER_IF_VOTER : Consensus.Role.SOLE_MEMBER;
    }

    private ReplicaTransfer.Place place(String name, Map<String, String> initialMembers) {
        return new ReplicaTransfer.Place(
                cluster.bootstrapRecord().id() + '-' + name, cluster.directory().resolve(name), initialMembers);
    }
}
