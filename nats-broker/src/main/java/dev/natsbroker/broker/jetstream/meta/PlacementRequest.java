package dev.natsbroker.broker.jetstream.meta;

import java.util.List;
import java.util.Set;

/**
 * Placement constraints in addition to a stream's configuration.
 *
 * @param cluster the cluster that is tried first
 * @param triesOthers whether other clusters are tried after it
 * @param keep servers that hold it already and are chosen first, in this order
 * @param avoid servers that must not hold it
 * @param tags the tags required of servers that do not hold it yet
 */
record PlacementRequest(String cluster, boolean triesOthers, List<String> keep, Set<String> avoid, List<String> tags) {

    PlacementRequest(String cluster, boolean triesOthers, List<String> keep, Set<String> avoid) {
        this(cluster, triesOthers, keep, avoid, List.of());
    }

    PlacementRequest demanding(List<String> wanted) {
        return new PlacementRequest(cluster, triesOthers, keep, avoid, wanted);
    }
}
