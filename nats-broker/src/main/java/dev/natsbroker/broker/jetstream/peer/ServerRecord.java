package dev.natsbroker.broker.jetstream.peer;

/**
 * A server in the catalog.
 *
 * @param name its name
 * @param profile the profile that it last reported
 * @param removed whether an operator has removed it; it can come back with an empty store
 */
public record ServerRecord(String name, ServerProfile profile, boolean removed) {}
