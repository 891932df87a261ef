package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.JsonName;

/**
 * How to reach a stream of another account or domain.
 *
 * @param apiPrefix replaces {@code $JS.API} in requests
 * @param deliverPrefix prefix of the subjects to which it delivers
 */
public record ExternalStream(
        @JsonName("api") String apiPrefix,
        @JsonName("deliver") String deliverPrefix) {}
