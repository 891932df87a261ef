package dev.natsbroker.spring.topology;

import io.nats.client.api.ConsumerConfiguration;
import java.util.Map;
import java.util.TreeMap;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Edits the metadata in which the instances of an application tell each other about their consumer.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ConsumerMetadata {
    private ConsumerMetadata() {}

    /** @param value null to remove the key */
    public static ConsumerConfiguration with(ConsumerConfiguration consumer, String key, @Nullable String value) {
        Map<String, String> metadata = new TreeMap<>(consumer.getMetadata());
        if (value == null) {
            metadata.remove(key);
        } else {
            metadata.put(key, value);
        }
        return ConsumerConfiguration.builder(consumer).metadata(metadata).build();
    }
}
