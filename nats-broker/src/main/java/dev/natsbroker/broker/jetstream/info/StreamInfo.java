package dev.natsbroker.broker.jetstream.info;

import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.json.JsonName;
import dev.natsbroker.broker.json.OmitEmpty;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The configuration and state of a stream. Immutable.
 *
 * @param config its configuration
 * @param created when it was created
 * @param state its state
 * @param domain its domain
 * @param cluster the leader and followers
 * @param mirror the progress of the mirror
 * @param sources the progress of the sources
 * @param alternates mirrors that may be closer to the client
 * @param time when this info was collected
 * @param inForce the extensions that have an effect
 */
public record StreamInfo(
        StreamConfig config,
        Instant created,
        StreamState state,
        @OmitEmpty String domain,
        @OmitEmpty @Nullable ClusterInfo cluster,
        @OmitEmpty @Nullable StreamSourceInfo mirror,
        @OmitEmpty List<StreamSourceInfo> sources,
        @OmitEmpty List<StreamAlternate> alternates,
        @JsonName("ts") Instant time,
        @OmitEmpty Map<String, String> inForce) {

    public StreamInfo {
        sources = List.copyOf(sources);
        alternates = List.copyOf(alternates);
        inForce = Collections.unmodifiableMap(new TreeMap<>(inForce));
    }
}
