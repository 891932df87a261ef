package dev.natsbroker.broker.jetstream.info;

import static dev.natsbroker.broker.json.JsonType.DURATION;
import static dev.natsbroker.broker.json.JsonType.TEXT;
import static dev.natsbroker.broker.json.JsonType.UINT64;
import static dev.natsbroker.broker.json.JsonType.listOf;
import static dev.natsbroker.broker.json.JsonType.pointerTo;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.ExternalStream;
import dev.natsbroker.broker.jetstream.model.SubjectTransformConfig;
import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import dev.natsbroker.broker.json.JsonWritable;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * The progress of a mirror or a source. Immutable.
 *
 * @param name the name of the origin
 * @param external how an external origin is reached
 * @param lag the number of messages still to be copied
 * @param seq the last origin sequence that was stored; for sources only
 * @param activeNanos the time since the last contact, -1 for never
 * @param error why copying has stopped
 * @param filterSubject the subject filter
 * @param subjectTransforms the filters with their subject transforms
 */
public record StreamSourceInfo(
        String name,
        @Nullable ExternalStream external,
        long lag,
        long seq,
        long activeNanos,
        @Nullable ApiError error,
        String filterSubject,
        List<SubjectTransformConfig> subjectTransforms)
        implements JsonWritable {
    /** The JSON fields in nats-server's order, for responses that embed them. */
    public static final JsonFields<StreamSourceInfo, Void> FIELDS = JsonFields.<StreamSourceInfo, Void>of()
            .field("name", TEXT, StreamSourceInfo::name)
            .optional("external", pointerTo(ExternalStream.JSON), StreamSourceInfo::external)
            .field("lag", UINT64, StreamSourceInfo::lag)
            .optional("seq", UINT64, StreamSourceInfo::seq)
            .field("active", DURATION, StreamSourceInfo::activeNanos)
            .optional("error", pointerTo(ApiError.JSON), StreamSourceInfo::error)
            .optional("filter_subject", TEXT, StreamSourceInfo::filterSubject)
            .optional("subject_transforms", listOf(SubjectTransformConfig.JSON), StreamSourceInfo::subjectTransforms)
            .build();

    static final JsonType<StreamSourceInfo> JSON = JsonType.object(FIELDS);

    public StreamSourceInfo {
        subjectTransforms = List.copyOf(subjectTransforms);
    }

    @Override
    public void writeTo(JsonGenerator json) {
        FIELDS.write(json, this);
    }
}
