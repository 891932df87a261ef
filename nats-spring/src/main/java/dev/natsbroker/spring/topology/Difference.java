package dev.natsbroker.spring.topology;

import java.io.Serializable;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A field of a stream or consumer that differs from the desired configuration.
 *
 * @param field the server's name for the field
 * @param existing the value on the server
 * @param wanted the desired value
 * @since 0.1.0
 */
public record Difference(String field, String existing, String wanted) implements Serializable {
    static String describe(List<Difference> differences) {
        return differences.stream().map(Difference::toString).collect(Collectors.joining("; "));
    }

    @Override
    public String toString() {
        return field + " is " + existing + ", expected " + wanted;
    }
}
