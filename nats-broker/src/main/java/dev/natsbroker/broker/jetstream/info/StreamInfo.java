package dev.natsbroker.broker.jetstream.info;

import static dev.natsbroker.broker.json.JsonType.TEXT;
import static dev.natsbroker.broker.json.JsonType.TIME;
import static dev.natsbroker.broker.json.JsonType.listOf;
import static dev.natsbroker.broker.json.JsonType.pointerTo;

import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import dev.natsbroker.broker.json.JsonWritable;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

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
 */
public record StreamInfo(
        StreamConfig config,
        Instant created,
        StreamState state,
        String domain,
        @Nullable ClusterInfo cluster,
        @Nullable StreamSourceInfo mirror,
        List<StreamSourceInfo> sources,
        List<StreamAlternate> alternates,
        Instant time)
        implements JsonWritable {
    /** The JSON fields in nats-server's order, for responses that embed them. */
    public static final JsonFields<StreamInfo, Void> FIELDS = JsonFields.<StreamInfo, Void>of()
            .field("config", StreamConfig.jsonType(), StreamInfo::config)
            .field("created", TIME, StreamInfo::created)
            .field("state", StreamState.JSON, StreamInfo::state)
            .optional("domain", TEXT, StreamInfo::domain)
            .optional("cluster", pointerTo(ClusterInfo.JSON), StreamInfo::cluster)
            .optional("mirror", pointerTo(StreamSourceInfo.JSON), StreamInfo::mirror)
            .optional("sources", listOf(StreamSourceInfo.JSON), StreamInfo::sources)
            .optional("alternates", listOf(StreamAlternate.JSON), StreamInfo::alternates)
            .field("ts", TIME, StreamInfo::time)
            .build();

    static final JsonType<StreamInfo> JSON = JsonType.object(FIELDS);

    public StreamInfo {
        sources = List.copyOf(sources);
        alternates = List.copyOf(alternates);
    }

    @Override
    public void writeTo(JsonGenerator json) {
        FIELDS.write(json, this);
    }
}
