package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.JsonName;

/**
 * The configuration of a subject transform.
 *
 * @param source the filter; empty for all
 * @param destination the pattern of the new subject; empty for unchanged
 */
public record SubjectTransformConfig(
        @JsonName("src") String source, @JsonName("dest") String destination) {}
