package dev.natsbroker.broker.message;

/**
 * A connection as the trace of a message shows it.
 *
 * @param kind what is at the other end
 * @param id its number on this server
 * @param name the name of the client or server; empty if it has none
 * @param takesTraces whether it is a server that goes on with a trace
 */
public record TracedConnection(ConnectionKind kind, long id, String name, boolean takesTraces) {}
