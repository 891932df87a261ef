package dev.natsbroker.broker.jetstream.meta;

import java.util.List;
import java.util.Set;

/**
 * Where a stream should go, besides what its configuration says.
 *
 * @param cluster the cluster that is tried first
 * @param triesOthers whether other clusters are tried after it
 * @param keep servers that hold it already and are taken first, in this order
 * @param avoid servers that must not hold it
 * @param tags what servers must have that do not hold it yet
 */
record PlacementRequest(String cluster, boolean triesOthers, List<String> keep, Set<String> avoid, List<String> tags) {

    PlacementRequest(String cluster, boolean triesOthers, List<String> keep, Set<String> avoid) {
        this(cluster, triesOthers, keep, avoid, List.of());
    }

    PlacementRequest demanding(List<String> wanted) {
        return new PlacementRequest(cluster, triesOthers, keep, avoid, wanted);
    }
}
