package dev.natsbroker.broker.jetstream.peer;

import java.util.Map;

/**
 * What a server reports about replicated streams and consumers. The catalog has the streams, but only their leaders know the consumers.
 *
 * @param max its {@code max_ha_assets}; 0 for no limit
 * @param ledConsumers the replicated consumers of the streams that it leads, by the servers that hold them
 */
public record HaAssets(int max, Map<String, Integer> ledConsumers) {
    public static final HaAssets NONE = new HaAssets(0, Map.of());

    /** Copies the map. */
    public HaAssets {
        ledConsumers = SortedMaps.copyOf(ledConsumers);
    }
}
