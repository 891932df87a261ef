package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.PeerHandshake;

/**
 * The name of the cluster. Servers without a configured one begin with a random one each, and take over those of others until all have the same:
 * a configured name wins, otherwise the greater one. Immutable.
 *
 * @param text the name
 * @param isDynamic whether nobody has configured it
 */
record ClusterName(String text, boolean isDynamic) {
    /** The name that {@code said} gives. */
    static ClusterName of(PeerHandshake said) {
        return new ClusterName(said.cluster(), said.is("cluster_dynamic"));
    }

    /** Whether a server with this name takes over {@code other}. */
    boolean yieldsTo(ClusterName other) {
        return isDynamic && !text.equals(other.text) && (!other.isDynamic || text.compareTo(other.text) < 0);
    }

    /** Whether servers with these names can belong together. */
    boolean agreesWith(ClusterName other) {
        return text.equals(other.text) || isDynamic || other.isDynamic;
    }

    PeerHandshake addTo(PeerHandshake info) {
        return info.with("cluster", text).with("cluster_dynamic", isDynamic);
    }
}
