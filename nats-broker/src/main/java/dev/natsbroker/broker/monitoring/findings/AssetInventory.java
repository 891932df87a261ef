package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.cluster.ClusterMember;
import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.limits.StorageUsage;
import dev.natsbroker.broker.jetstream.meta.MetaContext;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.Usage;
import dev.natsbroker.broker.jetstream.peer.LivePeers;
import dev.natsbroker.broker.monitoring.JetStreamView;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What accounts have on all servers, as far as this server knows. Immutable.
 *
 * @param streams the configurations of the streams, by account
 * @param usage what the accounts use, by account
 * @param placements the streams of a cluster, with their servers
 * @param offline the servers of the cluster that send no heartbeats, with the time since the last; zero if there was none
 * @param removed the servers that an operator has removed from the cluster
 */
record AssetInventory(
        Map<String, List<StreamConfig>> streams,
        Map<String, List<Usage>> usage,
        List<StreamRecord> placements,
        Map<String, Duration> offline,
        Set<String> removed,
        Reach reach) {

    /**
     * What is known of the servers that are offline.
     *
     * @param running those that other servers hear
     * @param unknown those that may run, because this server is in a minority and they have not said that they stop
     */
    record Reach(Set<String> running, Set<String> unknown) {
        static final Reach COMPLETE = new Reach(Set.of(), Set.of());

        static Reach of(LivePeers peers, Set<String> members) {
            List<String> offline =
                    members.stream().filter(server -> !peers.isOnline(server)).toList();
            boolean isInMinority = 2 * offline.size() >= members.size();
            return new Reach(
                    offline.stream().filter(peers::isHeardByOthers).collect(Collectors.toSet()),
                    offline.stream()
                            .filter(server -> isInMinority && !peers.hasStopped(server))
                            .collect(Collectors.toSet()));
        }

        boolean mayRun(String server) {
            return running.contains(server) || unknown.contains(server);
        }
    }

    /** Called on the control lane, so it only copies. */
    static AssetInventory of(JetStreamView view, List<JetStreamAccount> accounts) {
        ClusterNode node = view.cluster();
        ClusterMember member = node == null ? null : node.member();
        return member == null ? ofStandalone(accounts) : ofCluster(member.meta());
    }

    private static AssetInventory ofStandalone(List<JetStreamAccount> accounts) {
        Map<String, List<StreamConfig>> streams = new HashMap<>();
        Map<String, List<Usage>> usage = new HashMap<>();
        for (JetStreamAccount account : accounts) {
            StorageUsage stored = account.resources().usage();
            int consumers = account.resources().consumers();
            streams.put(account.name(), account.configs().all());
            usage.put(
                    account.name(),
                    List.of(new Usage(account.name(), 1, stored.used(true), stored.used(false), consumers)));
        }
        return new AssetInventory(streams, usage, List.of(), Map.of(), Set.of(), Reach.COMPLETE);
    }

    private static AssetInventory ofCluster(MetaContext meta) {
        List<StreamRecord> all = List.copyOf(meta.catalog().streams());
        LivePeers peers = meta.livePeers();
        return new AssetInventory(
                all.stream()
                        .collect(Collectors.groupingBy(
                                StreamRecord::account, Collectors.mapping(StreamRecord::config, Collectors.toList()))),
                peers.usage().stream().collect(Collectors.groupingBy(Usage::account)),
                all,
                meta.catalog().servers().keySet().stream()
                        .filter(server -> !peers.isOnline(server))
                        .collect(Collectors.toMap(
                                server -> server, server -> Duration.ofNanos(peers.silentNanos(server)))),
                meta.catalog().serverNames(true),
                Reach.of(peers, meta.catalog().serverNames(false)));
    }

    List<StreamConfig> streamsOf(String account) {
        return streams.getOrDefault(account, List.of());
    }

    List<Usage> usageOf(String account) {
        return usage.getOrDefault(account, List.of());
    }

    /** For how long a server has been offline; null if that is unknown. */
    @Nullable
    Duration silenceOf(String server) {
        Duration silence = offline.get(server);
        return silence == null || silence.isZero() ? null : silence;
    }
}
