package dev.natsbroker.broker.jetstream.info;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.ExternalStream;
import dev.natsbroker.broker.jetstream.model.SubjectTransformConfig;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.json.Unsigned;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
 * @param numMissed how many messages at most an unfiltered origin has removed while it was not connected, under the stream's present leader
 * @param lastMissed when that was last noticed
 */
public record StreamSourceInfo(
        String name,
        @OmitEmpty @Nullable ExternalStream external,
        @Unsigned long lag,
        @OmitEmpty @Unsigned long seq,
        long activeNanos,
        @OmitEmpty @Nullable ApiError error,
        @OmitEmpty String filterSubject,
        @OmitEmpty List<SubjectTransformConfig> subjectTransforms,
        @OmitEmpty long numMissed,
        @OmitEmpty @Nullable Instant lastMissed) {

    public StreamSourceInfo {
        subjectTransforms = List.copyOf(subjectTransforms);
    }
}
