package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.info.StreamAlternate;
import dev.natsbroker.broker.jetstream.info.StreamInfo;
import dev.natsbroker.broker.jetstream.info.StreamState;
import dev.natsbroker.broker.jetstream.meta.Assignment;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.StreamSource;
import dev.natsbroker.broker.replication.GroupStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/** The parts of stream infos that come from the catalog. Thread-safe. */
public final class CatalogInfos {
    private final ClusterContext cluster;

    CatalogInfos(ClusterContext cluster) {
        this.cluster = cluster;
    }

    /** A stream and its mirrors, those in this server's cluster first; empty if it has no mirror. */
    public List<StreamAlternate> alternatesOf(StreamKey key) {
        String domain =
                Objects.requireNonNullElse(cluster.hosting().setup().server().domain(), "");
        String near = new ClusterInfos(cluster).clusterName();
        List<StreamAlternate> all = cluster.catalog().streamsOf(key.account()).stream()
                .filter(stream -> isOrMirrors(stream.config(), key.name()))
                .map(stream -> new StreamAlternate(
                        stream.config().name(), domain, cluster.catalog().clusterOf(stream.assignment())))
                .sorted(Comparator.comparing(
                                (StreamAlternate each) -> !each.cluster().equals(near))
                        .thenComparing(each -> !each.name().equals(key.name()))
                        .thenComparing(StreamAlternate::name))
                .toList();
        return all.size() > 1 ? all : List.of();
    }

    /** An external origin is another stream, whatever its name. */
    private static boolean isOrMirrors(StreamConfig config, String name) {
        StreamSource origin = config.mirror();
        return config.name().equals(name)
                || origin != null && origin.external() == null && origin.name().equals(name);
    }

    /** The info of a stream that no server serves, without its state. */
    public StreamInfo ofOffline(StreamRecord stream) {
        Assignment assignment = stream.assignment();
        ClusterInfo servers = new ClusterInfo(
                cluster.catalog().clusterOf(assignment),
                "",
                "",
                null,
                false,
                "",
                new ClusterInfos(cluster).replicas(assignment.servers(), "", GroupStatus.UNKNOWN),
                null);
        return new StreamInfo(
                stream.config(),
                stream.created(),
                StreamState.EMPTY,
                "",
                servers,
                null,
                List.of(),
                List.of(),
                cluster.hosting().setup().clock().now());
    }
}
