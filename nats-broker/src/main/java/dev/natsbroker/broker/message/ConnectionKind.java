package dev.natsbroker.broker.message;

/** The kind of a message's source or receiver. */
public enum ConnectionKind {
    /** A client. */
    CLIENT,
    /** An internal component of this server: a stream, consumer or service. */
    SYSTEM,
    /** Another server of the same cluster. */
    ROUTE,
    /** A server of another cluster. */
    GATEWAY,
    /** A leaf node of this server, or its hub. */
    LEAF
}
