package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.PeerHandshake;

/**
 * The name of the cluster. Servers without a configured name start with a random one, and adopt the names of their peers until all agree: a
 * configured name wins, otherwise the greater name. Immutable.
 *
 * @param text the name
 * @param isDynamic whether the name was generated rather than configured
 */
record ClusterName(String text, boolean isDynamic) {
    /** The cluster name in the handshake {@code said}. */
    static ClusterName of(PeerHandshake said) {
        return new ClusterName(said.cluster(), said.is("cluster_dynamic"));
    }

    /** Whether a server with this name adopts {@code other}. */
    boolean yieldsTo(ClusterName other) {
        return isDynamic && !text.equals(other.text) && (!other.isDynamic || text.compareTo(other.text) < 0);
    }

    /** Whether servers with these names can form a cluster. */
    boolean agreesWith(ClusterName other) {
        return text.equals(other.text) || isDynamic || other.isDynamic;
    }

    PeerHandshake addTo(PeerHandshake info) {
        return info.with("cluster", text).with("cluster_dynamic", isDynamic);
    }
}
