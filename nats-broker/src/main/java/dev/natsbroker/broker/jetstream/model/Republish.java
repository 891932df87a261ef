package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.JsonName;
import dev.natsbroker.broker.json.OmitEmpty;

/**
 * The configuration for republishing stored messages.
 *
 * @param source the subject filter; empty for all
 * @param destination the subject to republish to
 * @param headersOnly whether payloads are omitted
 */
public record Republish(
        @JsonName("src") @OmitEmpty String source,
        @JsonName("dest") String destination,
        @OmitEmpty boolean headersOnly) {}
