package dev.natsbroker.broker.monitoring.jetstream;

import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.model.ShortHash;

/**
 * The names of {@code stream_raft_group} and {@code consumer_raft_groups}. Tools treat all entries with the same name as replicas of one
 * stream or consumer, so each asset gets its own name: that of the shared group plus a hash of the asset.
 */
final class AssetGroups {
    private static final String SINGLE_REPLICA = "S-R1F";

    private AssetGroups() {}

    static String ofStream(ClusterInfo servers, String account, String stream) {
        return "S" + tail(servers, account + ' ' + stream);
    }

    static String ofConsumer(ClusterInfo servers, String account, String stream, String consumer) {
        return "C" + tail(servers, account + ' ' + stream + ' ' + consumer);
    }

    private static String tail(ClusterInfo servers, String asset) {
        String group = servers.raftGroup().isEmpty() ? SINGLE_REPLICA : servers.raftGroup();
        return group.substring(1) + '-' + ShortHash.of(asset);
    }

    /** Whether {@code name} is that of the group, or of one of its streams or consumers. */
    static boolean standsFor(String name, String group) {
        return name.equals(group) || name.startsWith(group + '-') || name.startsWith("C" + group.substring(1) + '-');
    }
}
