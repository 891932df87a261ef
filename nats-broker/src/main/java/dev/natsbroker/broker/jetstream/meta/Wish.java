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
 */
record Wish(String cluster, boolean triesOthers, List<String> keep, Set<String> avoid) {}
