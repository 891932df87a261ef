package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.AlwaysGoJson;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.Int32;
import dev.natsbroker.broker.json.JsonName;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.json.Unsigned;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a stream. Durations are nanoseconds. Immutable.
 *
 * @see <a href="https://docs.nats.io/nats-concepts/jetstream/streams">Streams</a>
 * @param name the name; also its token in API subjects
 * @param description free text
 * @param subjects the subjects that it captures; empty for mirrors, and optional for streams with sources
 * @param retention when messages are removed
 * @param maxConsumers maximum consumers, -1 for no limit
 * @param maxMsgs maximum messages, -1 for no limit
 * @param maxBytes maximum bytes, -1 for no limit
 * @param maxAgeNanos maximum age of messages, 0 for no limit
 * @param maxMsgsPerSubject maximum messages of one subject, -1 for no limit
 * @param maxMsgSize maximum message size in bytes, including headers, -1 for no limit
 * @param discard what is discarded at a limit
 * @param storage where messages are stored
 * @param numReplicas number of replicas
 * @param noAck whether publishers get no acknowledgement
 * @param duplicateWindowNanos how long message ids are remembered, 0 for no deduplication
 * @param placement which servers may host it
 * @param mirror the stream of which it is a copy
 * @param sources the streams that it copies messages from
 * @param compression how stored data is compressed
 * @param firstSeq sequence of the first message, unsigned; 0 for 1
 * @param subjectTransform rewrites subjects before anything else
 * @param republish republishes stored messages
 * @param allowDirect whether Direct Get is enabled
 * @param mirrorDirect whether a mirror serves Direct Get for its origin
 * @param discardNewPerSubject whether discard new also applies to the per-subject limit
 * @param sealed whether nothing may change any more
 * @param denyDelete whether messages cannot be deleted over the API
 * @param denyPurge whether it cannot be purged over the API
 * @param allowRollup whether {@code Nats-Rollup} is allowed
 * @param consumerLimits defaults and limits for its consumers
 * @param allowMsgTtl whether {@code Nats-TTL} is allowed
 * @param subjectDeleteMarkerTtlNanos how long delete markers are retained, 0 for no markers
 * @param allowMsgCounter whether it is a counter stream
 * @param allowAtomic whether atomic batches are allowed
 * @param allowMsgSchedules whether scheduled messages are allowed
 * @param persistMode whether acknowledgements wait for the disk
 * @param allowBatched whether fast batches are allowed
 * @param metadata user metadata, and {@code _nats.*}
 */
@AlwaysGoJson
public record StreamConfig(
        String name,
        @OmitEmpty String description,
        @OmitEmpty List<String> subjects,
        RetentionPolicy retention,
        long maxConsumers,
        long maxMsgs,
        long maxBytes,
        long maxAgeNanos,
        long maxMsgsPerSubject,
        @OmitEmpty @Int32 int maxMsgSize,
        DiscardPolicy discard,
        StorageType storage,
        int numReplicas,
        @OmitEmpty boolean noAck,
        @OmitEmpty long duplicateWindowNanos,
        @OmitEmpty @Nullable Placement placement,
        @OmitEmpty @Nullable StreamSource mirror,
        @OmitEmpty List<StreamSource> sources,
        StoreCompression compression,
        @OmitEmpty @Unsigned long firstSeq,
        @OmitEmpty @Nullable SubjectTransformConfig subjectTransform,
        @OmitEmpty @Nullable Republish republish,
        boolean allowDirect,
        boolean mirrorDirect,
        @OmitEmpty boolean discardNewPerSubject,
        boolean sealed,
        boolean denyDelete,
        boolean denyPurge,
        @JsonName("allow_rollup_hdrs") boolean allowRollup,
        StreamConsumerLimits consumerLimits,
        boolean allowMsgTtl,
        @OmitEmpty long subjectDeleteMarkerTtlNanos,
        @OmitEmpty boolean allowMsgCounter,
        @OmitEmpty boolean allowAtomic,
        @OmitEmpty boolean allowMsgSchedules,
        @OmitEmpty PersistMode persistMode,
        @OmitEmpty boolean allowBatched,
        @OmitEmpty Map<String, String> metadata) {
    public StreamConfig {
        subjects = List.copyOf(subjects);
        sources = List.copyOf(sources);
        metadata = Collections.unmodifiableMap(new TreeMap<>(metadata));
    }

    /** A builder with Go's zero values. */
    public static StreamConfigBuilder builder() {
        return new StreamConfigBuilder();
    }

    /** A builder initialized with this configuration. */
    public StreamConfigBuilder toBuilder() {
        return new StreamConfigBuilder(this);
    }

    /** The effective configuration, including the settings that sealing implies. */
    public StreamConfig inForce() {
        if (!sealed) {
            return this;
        }
        return toBuilder()
                .maxAgeNanos(0)
                .discard(DiscardPolicy.NEW)
                .denyDelete(true)
                .denyPurge(true)
                .allowRollup(false)
                .build();
    }

    /**
     * Reads a configuration; unknown fields are skipped.
     *
     * @throws dev.natsbroker.broker.json.GoJsonException when it is not the JSON of a configuration
     */
    public static StreamConfig fromJson(byte[] json) {
        return GoJson.read(json, StreamConfig.class);
    }
}
