package dev.natsbroker.broker.jetstream.engine;

import org.jspecify.annotations.Nullable;

/**
 * The names of this server in responses and advisories.
 *
 * @param name the server's name
 * @param id the server's public key
 * @param domain the JetStream domain, or null
 */
public record ServerNames(String name, String id, @Nullable String domain) {}
