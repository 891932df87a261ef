package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.peer.LivePeers;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The inputs of the meta leader's decisions. Used on the control lane.
 *
 * @param catalog the decisions so far
 * @param group commits decisions
 * @param livePeers the servers that are online
 * @param clock the broker's clock
 * @param uniqueTag the prefix of the tag that the servers of a stream must not share, or null
 * @param lanes the number of lanes of this server, which stands for all
 */
public record MetaContext(
        Catalog catalog,
        MetaGroup group,
        LivePeers livePeers,
        BrokerClock clock,
        @Nullable String uniqueTag,
        int lanes) {
    /** Decides a change of one stream, which has to exist; see {@link MetaGroup#decide}. */
    CompletableFuture<Long> change(StreamKey key, BiFunction<StreamRecord, CatalogChange, StreamRecord> changed) {
        return group.decide(key.account(), change -> change.streams().add(changed.apply(catalog.require(key), change)));
    }

    /** A placer for a new stream, in {@code cluster} if it fits there. */
    StreamPlacer placer(String account, StreamConfig config, String cluster) {
        return placer(account, config, new StreamPlacer.Request(cluster, true, List.of(), Set.of()));
    }

    private StreamPlacer placer(String account, StreamConfig config, StreamPlacer.Request request) {
        return new StreamPlacer(catalog, livePeers, uniqueTag, lanes, account, config, request);
    }

    /** A placer for another assignment in the stream's cluster: messages go to another cluster only on an explicit move request. */
    StreamPlacer placerInCluster(StreamRecord stream, StreamConfig config, Set<String> avoid) {
        return placer(stream.account(), config, requestOf(stream, clusterOf(stream), false, avoid));
    }

    /** A placer for another assignment in any cluster, preferring {@code cluster}. */
    StreamPlacer placerAnywhere(StreamRecord stream, StreamConfig config, String cluster, Set<String> avoid) {
        return placer(stream.account(), config, requestOf(stream, cluster, true, avoid));
    }

    /**
     * A placer that replaces the servers to avoid by servers with these tags; if the stream's cluster has none, all replicas go to another
     * cluster.
     */
    StreamPlacer placerWithTags(StreamRecord stream, List<String> tags, Set<String> avoid) {
        return placer(
                stream.account(),
                stream.config(),
                requestOf(stream, clusterOf(stream), true, avoid).demanding(tags));
    }

    /** The cluster that a stream is in, or is moving to. */
    String clusterOf(StreamRecord stream) {
        return catalog.clusterOf(stream.destination());
    }

    /** Keeps as many of the stream's servers as possible, its leader first. */
    private StreamPlacer.Request requestOf(
            StreamRecord stream, String cluster, boolean triesOthers, Set<String> avoid) {
        String leader = stream.assignment().leaderIn(livePeers);
        List<String> keep = stream.assignment().servers().stream()
                .sorted(Comparator.comparing(server -> !server.equals(leader)))
                .toList();
        Set<String> avoided = new HashSet<>(avoid);
        avoided.addAll(stream.evacuated());
        return new StreamPlacer.Request(cluster, triesOthers, keep, avoided);
    }

    /** The stream with a move to the assignment that {@code placer} finds, replacing any earlier move. */
    StreamRecord moving(StreamRecord stream, StreamPlacer placer, CatalogChange change) {
        Move before = stream.move();
        return stream.moving(
                Move.to(placer.place(change), clock.now(), before == null ? stream.config() : before.origin()));
    }

    /** Like {@link #moving}, but without any move if the stream's servers fit. */
    StreamRecord fitted(StreamRecord stream, StreamPlacer placer, CatalogChange change) {
        return placer.fits(stream.assignment().servers()) ? stream.moving(null) : moving(stream, placer, change);
    }
}
