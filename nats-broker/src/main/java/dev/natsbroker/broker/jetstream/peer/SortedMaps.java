package dev.natsbroker.broker.jetstream.peer;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** Maps for the records that servers exchange. */
final class SortedMaps {
    private SortedMaps() {}

    /** Like {@link Map#copyOf}, but with the same order in every JVM, so that a simulation can be repeated. */
    static <K extends Comparable<K>, V> Map<K, V> copyOf(Map<K, V> map) {
        Map<K, V> withoutNulls = Map.copyOf(map);
        return withoutNulls.size() < 2 ? withoutNulls : Collections.unmodifiableMap(new TreeMap<>(withoutNulls));
    }
}
