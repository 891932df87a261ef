package dev.natsbroker.broker.link;

/** What the peer of a connection is to this server, which decides {@linkplain WaitRule who waits for whom}. */
public enum LinkRole {
    /** A client, or a server that has not logged in yet. */
    CLIENT,
    /** Another server of the same cluster. */
    ROUTE,
    /** A server of another cluster. */
    GATEWAY,
    /** The hub that this server has connected to as a leaf node. */
    UPLINK,
    /** The peer of any other leaf node connection. */
    LEAF_NODE
}
