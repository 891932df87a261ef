package dev.natsbroker.broker.jetstream.peer;

import java.util.Set;

/**
 * What a server knows about the others from its routes and gateways.
 *
 * @param cluster the name of this server's cluster
 * @param expected how many servers its configuration suggests for that cluster
 * @param connected how many of them are connected, this one included
 * @param storing the names of the connected ones that have JetStream
 * @param otherClusters whether there are other clusters, and all that are configured are connected
 * @param awaitsHub whether this server is a leaf node that joins the JetStream cluster of its hub, and never bootstraps one
 */
public record Topology(
        String cluster, int expected, int connected, Set<String> storing, Gateways otherClusters, boolean awaitsHub) {

    /** The state of the gateways. */
    public enum Gateways {
        NONE,
        SOME_MISSING,
        ALL_CONNECTED
    }
}
