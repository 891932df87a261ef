package dev.natsbroker.broker.jetstream.stream.read;

import dev.natsbroker.broker.json.GoJsonReader;
import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The body of a {@code STREAM.MSG.GET} or {@code DIRECT.GET} request (ADR-31). Filled by the parser, then not changed. */
public final class MessageGetRequest {
    private static final JsonFields<MessageGetRequest, MessageGetRequest> FIELDS =
            JsonFields.<MessageGetRequest, MessageGetRequest>of()
                    .optional("seq", JsonType.UINT64, request -> request.sequence, (r, value) -> r.sequence = value)
                    .optional(
                            "last_by_subj",
                            JsonType.TEXT,
                            request -> request.lastBySubject,
                            (r, value) -> r.lastBySubject = value)
                    .optional(
                            "next_by_subj",
                            JsonType.TEXT,
                            request -> request.nextBySubject,
                            (r, value) -> r.nextBySubject = value)
                    .optional("batch", JsonType.INT, request -> request.batch, (r, value) -> r.batch = value)
                    .optional("max_bytes", JsonType.INT, request -> request.maxBytes, (r, value) -> r.maxBytes = value)
                    .optional(
                            "start_time",
                            JsonType.pointerTo(JsonType.TIME),
                            request -> request.startTime,
                            (r, value) -> r.startTime = value)
                    .optional(
                            "multi_last",
                            JsonType.TEXTS,
                            request -> request.multiLast,
                            (r, value) -> r.multiLast = value)
                    .optional(
                            "up_to_seq",
                            JsonType.UINT64,
                            request -> request.upToSequence,
                            (r, value) -> r.upToSequence = value)
                    .optional(
                            "up_to_time",
                            JsonType.pointerTo(JsonType.TIME),
                            request -> request.upToTime,
                            (r, value) -> r.upToTime = value)
                    .optional("no_hdr", JsonType.BOOL, request -> request.noHeaders, (r, value) -> r.noHeaders = value)
                    .build();

    private long sequence;
    private String lastBySubject = "";
    private String nextBySubject = "";
    private long batch;
    private long maxBytes;
    private @Nullable Instant startTime;
    private List<String> multiLast = List.of();
    private long upToSequence;
    private @Nullable Instant upToTime;
    private boolean noHeaders;

    private MessageGetRequest() {}

    /**
     * Parses a request.
     *
     * @throws dev.natsbroker.broker.json.GoJsonException with the message for the client
     */
    public static MessageGetRequest read(byte[] json, GoJsonReader.Unknown unknown) {
        return GoJsonReader.read(json, unknown, FIELDS, new MessageGetRequest());
    }

    /** Whether it selects nothing. */
    boolean isEmpty() {
        return sequence == 0
                && lastBySubject.isEmpty()
                && nextBySubject.isEmpty()
                && multiLast.isEmpty()
                && startTime == null;
    }

    /** Whether it has mutually exclusive selectors, for a single message as well as for a direct get. */
    private boolean isContradictory() {
        boolean last = !lastBySubject.isEmpty();
        return sequence != 0 && last
                || sequence != 0 && startTime != null
                || startTime != null && last
                || last && !nextBySubject.isEmpty();
    }

    /** Whether {@code STREAM.MSG.GET} rejects it with 10003. */
    public boolean isBadForMessageGet() {
        boolean nothing = sequence == 0 && lastBySubject.isEmpty() && nextBySubject.isEmpty() && startTime == null;
        return batch > 0 || maxBytes > 0 || nothing || isContradictory();
    }

    /** Whether a direct get rejects it. */
    boolean isBadForDirectGet() {
        boolean multi = !multiLast.isEmpty();
        return isContradictory()
                || !lastBySubject.isEmpty() && (batch > 0 || multi)
                || !nextBySubject.isEmpty() && multi
                || upToSequence != 0 && upToTime != null;
    }

    /** Whether it has fields that are not allowed in a direct get whose subject selects the message. */
    boolean isBadForLastBySubject() {
        return !isEmpty() || batch != 0 || upToSequence != 0 || upToTime != null;
    }

    /** The sequence to start at, 0 if not given. */
    long sequence() {
        return sequence;
    }

    /** The subject whose last message is requested, or empty. */
    String lastBySubject() {
        return lastBySubject;
    }

    /** The subject whose next message is requested, or empty. */
    String nextBySubject() {
        return nextBySubject;
    }

    /** The maximum number of messages, 0 for a single message that is not sent as a batch. */
    long batch() {
        return batch;
    }

    /** The maximum number of bytes, 0 for the server's default. */
    long maxBytes() {
        return maxBytes;
    }

    /** The time to start at. */
    @Nullable
    Instant startTime() {
        return startTime;
    }

    /** The subjects whose last messages are requested. */
    List<String> multiLast() {
        return multiLast;
    }

    /** The highest sequence to consider, 0 for no bound. */
    long upToSequence() {
        return upToSequence;
    }

    /** The latest timestamp to consider. */
    @Nullable
    Instant upToTime() {
        return upToTime;
    }

    /** Whether payloads are requested without headers. */
    public boolean isWithoutHeaders() {
        return noHeaders;
    }
}
