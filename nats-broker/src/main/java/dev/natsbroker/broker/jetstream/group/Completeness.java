package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.json.JsonName;

/**
 * How complete one server's store of a stream is.
 *
 * @param isComplete whether it lacks nothing, and would not after a restart either
 * @param hasLost whether it has given up messages that no replica of its group has
 * @param missingMessages how many messages it has to fetch at most
 */
public record Completeness(
        @JsonName("complete") boolean isComplete,
        @JsonName("lost") boolean hasLost,
        long missingMessages) {}
