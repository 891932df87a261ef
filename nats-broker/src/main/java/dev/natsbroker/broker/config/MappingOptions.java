package dev.natsbroker.broker.config;

import java.util.List;

/**
 * A subject mapping as configured; its subjects are validated when the mapping is compiled.
 *
 * @param source the subject to map; may contain wildcards
 * @param destinations the weighted destinations
 */
public record MappingOptions(String source, List<WeightedDestination> destinations) {

    /** Copies the list. */
    public MappingOptions {
        destinations = List.copyOf(destinations);
    }

    /** Maps all messages of a subject to another one. */
    public static MappingOptions of(String source, String destination) {
        return new MappingOptions(source, List.of(new WeightedDestination(destination, 100, null)));
    }
}
