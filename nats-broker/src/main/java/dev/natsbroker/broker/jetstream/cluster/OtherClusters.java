package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.meta.MetaGroup;
import dev.natsbroker.broker.jetstream.peer.BootstrapRecord;
import dev.natsbroker.broker.jetstream.peer.ClusterClock;
import dev.natsbroker.broker.jetstream.peer.Continuation;
import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import dev.natsbroker.broker.jetstream.peer.LivePeers;
import dev.natsbroker.broker.jetstream.peer.MetaEpoch;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The reachable servers that belong to another JetStream cluster. They receive the same requests, so this server must reject requests, unless
 * those servers are only strays: they have no meta leader and claim no server of this cluster. Owned by the control lane.
 */
final class OtherClusters {
    private final LivePeers foreignPeers;

    OtherClusters(ClusterClock clusterClock) {
        this.foreignPeers = new LivePeers(clusterClock);
    }

    /** Whether the sender of a heartbeat has a catalog that cannot be joined with that of this store. */
    static boolean isForeign(Heartbeat heartbeat, StoreIdentity identity) {
        BootstrapRecord own = identity.bootstrapRecord();
        BootstrapRecord other = heartbeat.bootstrapRecord();
        return own != null
                && other != null
                && (!own.equals(other) || heartbeat.recovery().epoch().divergesFrom(identity.epoch()));
    }

    /** The name of a cluster for an operator. */
    static String nameOf(@Nullable BootstrapRecord bootstrapRecord, MetaEpoch epoch) {
        Continuation how = epoch.continuation();
        return Objects.requireNonNull(bootstrapRecord).id()
                + (how == null ? "" : " (continued from '" + how.survivor() + "')");
    }

    void heard(String server, Heartbeat heartbeat) {
        foreignPeers.heard(server, heartbeat);
    }

    /** Whether a foreign server has the name of one of these members, which has then bootstrapped or joined another cluster with an empty store. */
    boolean includesAnyOf(Supplier<Set<String>> members) {
        Set<String> online = foreignPeers.online().keySet();
        return !online.isEmpty() && !Collections.disjoint(online, members.get());
    }

    /** Whether another cluster answers the requests that this server rejects. */
    boolean answerRequests() {
        return foreignPeers.online().values().stream()
                .anyMatch(other -> leadsMeta(other) && !other.recovery().refusesRequests());
    }

    private static boolean leadsMeta(Heartbeat heartbeat) {
        return heartbeat.leads().containsKey(MetaGroup.ID);
    }

    /** Why this server must not answer requests, with the remedy; null if it may. */
    @Nullable
    String conflict(LivePeers own) {
        SortedMap<String, Heartbeat> online = foreignPeers.online();
        if (online.isEmpty()) {
            return null;
        }
        boolean isClaimed =
                online.values().stream().anyMatch(other -> other.recovery().missesMembers());
        if (!isClaimed
                && own.leaderOf(MetaGroup.ID) != null
                && online.values().stream().noneMatch(OtherClusters::leadsMeta)) {
            return null;
        }
        return "JetStream rejects requests, because the servers " + online.keySet()
                + " have the data of another JetStream cluster than "
                + own.online().keySet()
                + ". Stop the side whose streams you do not need, and start it with empty store_dirs; if the rest has no majority then, send"
                + " META.RESCUE. To keep both, disconnect them, and move the streams of one by backup and restore";
    }
}
