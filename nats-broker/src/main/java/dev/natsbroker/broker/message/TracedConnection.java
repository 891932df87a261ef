package dev.natsbroker.broker.message;

/**
 * The description of a connection in a message trace.
 *
 * @param kind the kind of the connection
 * @param id its ID on this server
 * @param name the name of the client or server; empty if it has none
 * @param takesTraces whether it is a server that supports message tracing
 */
public record TracedConnection(ConnectionKind kind, long id, String name, boolean takesTraces) {}
