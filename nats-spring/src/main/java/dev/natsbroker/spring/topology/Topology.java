package dev.natsbroker.spring.topology;

import io.nats.client.api.FeatureConfiguration;
import io.nats.client.api.StreamConfiguration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The streams and consumers that an application declares. Key-value and object store buckets are streams too (ADR-8, ADR-20). Immutable.
 *
 * @param streams the streams, including those that back buckets, by name
 * @param consumers consumers
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record Topology(Map<String, StreamConfiguration> streams, List<ConsumerDeclaration> consumers) {
    /** Copies both collections. */
    public Topology {
        streams = Map.copyOf(streams);
        consumers = List.copyOf(consumers);
    }

    /**
     * Creates a topology from the given declarations.
     *
     * @throws IllegalArgumentException if two streams or buckets have the same name, or something reads a partitioned stream by its sequence
     */
    public static Topology of(
            List<StreamConfiguration> streams,
            List<? extends FeatureConfiguration> buckets,
            List<ConsumerDeclaration> consumers) {
        List<StreamConfiguration> all = new ArrayList<>(streams);
        for (FeatureConfiguration bucket : buckets) {
            all.add(bucket.getBackingConfig());
        }
        Map<String, StreamConfiguration> byName = new TreeMap<>();
        for (StreamConfiguration stream : all) {
            String name = String.valueOf(stream.getName());
            if (byName.putIfAbsent(name, stream) != null) {
                throw new IllegalArgumentException("Stream '" + name
                        + "' is declared twice; declare it once, as a bean or by properties nats.jetstream.streams."
                        + name + ".*");
            }
        }
        PartitionReaders readers = new PartitionReaders(Map.copyOf(byName));
        byName.replaceAll((name, stream) -> readers.adapt(stream));
        consumers.forEach(readers::check);
        return new Topology(byName, consumers);
    }

    /** Whether nothing is declared. */
    public boolean isEmpty() {
        return streams.isEmpty() && consumers.isEmpty();
    }

    /** The declared stream of this name; null if there is none. */
    public @Nullable StreamConfiguration findStream(String name) {
        return streams.get(name);
    }
}
