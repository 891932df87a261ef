package dev.natsbroker.broker.config;

import java.util.List;

/** Checks that a subject mapping compiles, so that an invalid mapping is reported with its position in the file. */
@FunctionalInterface
public interface MappingCheck {
    /** Accepts any mapping. */
    MappingCheck NONE = (source, destinations) -> {};

    /**
     * Checks one mapping.
     *
     * @throws IllegalArgumentException with the reason if the subjects or transforms are invalid
     */
    void check(String source, List<WeightedDestination> destinations);
}
