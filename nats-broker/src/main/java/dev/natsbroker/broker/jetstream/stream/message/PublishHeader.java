package dev.natsbroker.broker.jetstream.stream.message;

import dev.natsbroker.broker.message.HeaderGuard;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The message headers that a stream interprets. Names are case-sensitive. */
public enum PublishHeader {
    /** The deduplication key. */
    MSG_ID("Nats-Msg-Id"),
    /** The stream that the publisher expects. */
    EXPECTED_STREAM("Nats-Expected-Stream"),
    /** The last sequence of the stream that the publisher expects. */
    EXPECTED_LAST_SEQUENCE("Nats-Expected-Last-Sequence"),
    /** The last sequence of the subject that the publisher expects. */
    EXPECTED_LAST_SUBJECT_SEQUENCE("Nats-Expected-Last-Subject-Sequence"),
    /** The subject that the expected last subject sequence refers to, if not the message's own. */
    EXPECTED_LAST_SUBJECT_SEQUENCE_SUBJECT("Nats-Expected-Last-Subject-Sequence-Subject"),
    /** The id of the last message that the publisher expects. */
    EXPECTED_LAST_MSG_ID("Nats-Expected-Last-Msg-Id"),
    /** Whether the message replaces older ones. */
    ROLLUP("Nats-Rollup"),
    /** The message's time to live. */
    TTL("Nats-TTL"),
    /** The increment of a counter. */
    INCREMENT("Nats-Incr"),
    /** The contribution of each source to a counter. */
    COUNTER_SOURCES("Nats-Counter-Sources"),
    /** Where a sourced message comes from. */
    STREAM_SOURCE("Nats-Stream-Source"),
    /** The batch that it belongs to. */
    BATCH_ID("Nats-Batch-Id"),
    /** Its number within the batch. */
    BATCH_SEQUENCE("Nats-Batch-Sequence"),
    /** Whether the batch ends with it. */
    BATCH_COMMIT("Nats-Batch-Commit"),
    /** When a scheduled message fires. */
    SCHEDULE("Nats-Schedule"),
    /** The subject that a scheduled message is published to. */
    SCHEDULE_TARGET("Nats-Schedule-Target"),
    /** The subject from which a scheduled message takes its payload. */
    SCHEDULE_SOURCE("Nats-Schedule-Source"),
    /** The TTL of the messages that a schedule publishes. */
    SCHEDULE_TTL("Nats-Schedule-TTL"),
    /** The roll-up of the messages that a schedule publishes. */
    SCHEDULE_ROLLUP("Nats-Schedule-Rollup"),
    /** The time zone of a schedule. */
    SCHEDULE_TIME_ZONE("Nats-Schedule-Time-Zone"),
    /** When the schedule fires next. */
    SCHEDULE_NEXT("Nats-Schedule-Next"),
    /** The subject of the schedule that published it. */
    SCHEDULER("Nats-Scheduler"),
    /** The reason for a delete marker. */
    MARKER_REASON("Nats-Marker-Reason"),
    /** The operation of a key-value client. */
    KV_OPERATION("KV-Operation"),
    /** The API level that the sender requires. */
    REQUIRED_API_LEVEL("Nats-Required-Api-Level"),
    /** The consumers at which a dead letter has failed. */
    DEAD_LETTER_PATH("Nats-Dead-Letter-Path"),
    /** The sender, if the message came from another account. */
    REQUEST_INFO("Nats-Request-Info");

    private static final int LENGTH_MAX = 48;
    private static final PublishHeader[][] BY_LENGTH = new PublishHeader[LENGTH_MAX][];

    static {
        for (int length = 0; length < LENGTH_MAX; length++) {
            int wanted = length;
            BY_LENGTH[length] = java.util.Arrays.stream(values())
                    .filter(header -> header.bytes.length == wanted)
                    .toArray(PublishHeader[]::new);
        }
    }

    private final String headerName;
    private final byte[] bytes;

    @SuppressWarnings("ImmutableEnumChecker") // it is immutable
    private final HeaderGuard guard;

    PublishHeader(String headerName) {
        this.headerName = headerName;
        this.bytes = headerName.getBytes(StandardCharsets.US_ASCII);
        this.guard = HeaderGuard.of(headerName);
    }

    /** Guards this header alone. */
    public HeaderGuard guard() {
        return guard;
    }

    /** The name on the wire. */
    public String headerName() {
        return headerName;
    }

    /** The header with that name, or null if it is none of these. */
    static @Nullable PublishHeader of(byte[] source, int offset, int length) {
        if (length >= LENGTH_MAX) {
            return null;
        }
        for (PublishHeader header : BY_LENGTH[length]) {
            if (isSame(header.bytes, source, offset)) {
                return header;
            }
        }
        return null;
    }

    /** Compares backward, because the names differ at their ends. */
    private static boolean isSame(byte[] name, byte[] source, int offset) {
        for (int i = name.length - 1; i >= 0; i--) {
            if (name[i] != source[offset + i]) {
                return false;
            }
        }
        return true;
    }
}
