package dev.natsbroker.spring.bucket;

import io.nats.client.api.StreamInfo;
import java.util.Map;
import java.util.TreeMap;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the findings silenced that an operator has silenced in a bucket's metadata, although an update replaces all of that.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class Silences {

    private static final String PREFIX = "broker.silence.";

    private Silences() {}

    /** Returns the wanted metadata, and the silences of the existing stream. */
    public static Map<String, String> keptIn(@Nullable Map<String, String> wanted, StreamInfo existing) {
        Map<String, String> present = existing.getConfiguration().getMetadata();
        Map<String, String> metadata = present == null ? new TreeMap<>() : new TreeMap<>(present);
        metadata.keySet().removeIf(key -> !key.startsWith(PREFIX));
        if (wanted != null) {
            metadata.putAll(wanted);
        }
        return metadata;
    }
}
