package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.peer.LivePeers;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What decisions of the meta leader are made of. Used on the control lane.
 *
 * @param catalog what was decided so far
 * @param group commits decisions
 * @param livePeers who is online
 * @param clock the broker's clock
 * @param uniqueTag the prefix of the tag that the servers of a stream must not share, or null
 */
public record MetaContext(
        Catalog catalog,
        MetaGroup group,
        LivePeers livePeers,
        BrokerClock clock,
        @Nullable String uniqueTag) {

    /** Finds the site of a new stream, in {@code cluster} if it fits there. */
    StreamPlacer placer(String account, StreamConfig config, String cluster) {
        return placer(account, config, new PlacementRequest(cluster, true, List.of(), Set.of()));
    }

    private StreamPlacer placer(String account, StreamConfig config, PlacementRequest request) {
        return new StreamPlacer(catalog, livePeers, uniqueTag, account, config, request);
    }

    /** Finds another site in the stream's cluster: its messages go to another one only if somebody asks for a move. */
    StreamPlacer placerInCluster(StreamRecord stream, StreamConfig config, Set<String> avoid) {
        return placer(stream.account(), config, requestOf(stream, clusterOf(stream), false, avoid));
    }

    /** Finds another site in any cluster, in {@code cluster} if the stream fits there. */
    StreamPlacer placerAnywhere(StreamRecord stream, StreamConfig config, String cluster, Set<String> avoid) {
        return placer(stream.account(), config, requestOf(stream, cluster, true, avoid));
    }

    /** Finds servers with these tags in the place of those to avoid; in another cluster, for all replicas, if the stream's own has none. */
    StreamPlacer placerWithTags(StreamRecord stream, List<String> tags, Set<String> avoid) {
        return placer(
                stream.account(),
                stream.config(),
                requestOf(stream, clusterOf(stream), true, avoid).demanding(tags));
    }

    /** The cluster that a stream is in, or is moving to. */
    String clusterOf(StreamRecord stream) {
        Move move = stream.move();
        return catalog.clusterOf(move == null ? stream.assignment() : move.target());
    }

    /** As many of its servers as may stay are kept, its leader first. */
    private PlacementRequest requestOf(StreamRecord stream, String cluster, boolean triesOthers, Set<String> avoid) {
        String leader = stream.assignment().leaderIn(livePeers);
        List<String> keep = stream.assignment().servers().stream()
                .sorted(Comparator.comparing(server -> !server.equals(leader)))
                .toList();
        Set<String> avoided = new HashSet<>(avoid);
        avoided.addAll(stream.evacuated());
        return new PlacementRequest(cluster, triesOthers, keep, avoided);
    }

    /** The stream on its way to what {@code placer} finds, instead of where it was going. */
    StreamRecord moving(StreamRecord stream, StreamPlacer placer, CatalogChange change) {
        Move before = stream.move();
        return stream.moving(
                new Move(placer.place(change), 0, clock.now(), before == null ? stream.config() : before.origin()));
    }
}
