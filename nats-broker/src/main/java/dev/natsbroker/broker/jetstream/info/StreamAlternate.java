package dev.natsbroker.broker.jetstream.info;

import dev.natsbroker.broker.json.OmitEmpty;

/**
 * A mirror of a stream that may be closer to the client. Immutable.
 *
 * @param name its name
 * @param domain its domain
 * @param cluster its cluster
 */
public record StreamAlternate(String name, @OmitEmpty String domain, String cluster) {}
