package dev.natsbroker.broker.monitoring.pages;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** The number of requests for each page, by path. Thread-safe. */
public final class RequestCounts {
    private final Map<String, Long> byPath = new ConcurrentHashMap<>();

    public void count(String path) {
        byPath.merge(path, 1L, Long::sum);
    }

    SortedMap<String, Long> asMap() {
        return new TreeMap<>(byPath);
    }
}
