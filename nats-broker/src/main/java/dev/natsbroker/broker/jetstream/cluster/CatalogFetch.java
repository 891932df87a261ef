package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.meta.CatalogChange;
import dev.natsbroker.broker.jetstream.meta.MetaGroup;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import dev.natsbroker.broker.jetstream.peer.MetaEpoch;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.replication.GroupStatus;
import java.util.concurrent.CompletableFuture;

/**
 * Fetches the catalog from another server when this server has missed a rescue and does not follow the meta group, usually because it was
 * removed. Otherwise it would keep serving replicas that the cluster has abandoned. Owned by the control lane.
 */
final class CatalogFetch {

    /** Requests the catalog of the epoch with the given id. */
    private static final Call<Long, CatalogChange> CATALOG = new Call<>("catalog", Long.class, CatalogChange.class);

    private final ClusterContext cluster;
    private final StoreIdentity identity;
    private final MetaGroup meta;
    private final GroupMembership membership;
    private boolean isFetching;

    CatalogFetch(ClusterContext cluster, StoreIdentity identity, MetaGroup meta, GroupMembership membership) {
        this.cluster = cluster;
        this.identity = identity;
        this.meta = meta;
        this.membership = membership;
    }

    void start() {
        cluster.answer(
                CATALOG,
                epoch -> epoch == identity.epoch().id()
                        ? CompletableFuture.completedFuture(meta.snapshot())
                        : Retries.unavailable());
    }

    /** Called about once a second. */
    void review() {
        GroupStatus log = membership.status().log();
        if (isFetching || log.leader() != null && log.voters().contains(cluster.self())) {
            return;
        }
        MetaEpoch epoch = identity.epoch();
        cluster.livePeers().online().entrySet().stream()
                .filter(other -> knowsLaterRescue(other.getValue(), epoch))
                .findFirst()
                .ifPresent(other -> fetch(other.getKey(), epoch));
    }

    private boolean knowsLaterRescue(Heartbeat other, MetaEpoch epoch) {
        return other.recovery().epoch().equals(epoch)
                && other.recovery().rescuedAt() > cluster.catalog().revision();
    }

    private void fetch(String server, MetaEpoch epoch) {
        isFetching = true;
        cluster.ask(server, CATALOG, epoch.id()).whenComplete((snapshot, failure) -> {
            isFetching = false;
            if (failure == null && epoch.equals(identity.epoch())) {
                meta.learn(snapshot);
            }
        });
    }
}
