package dev.natsbroker.broker.jetstream.stream.read;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonName;
import dev.natsbroker.broker.json.UnknownFields;
import dev.natsbroker.broker.json.Unsigned;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The body of a {@code STREAM.MSG.GET} or {@code DIRECT.GET} request (ADR-31). What is not given is 0, empty or null.
 *
 * @param sequence the sequence to start at
 * @param lastBySubject the subject whose last message is requested
 * @param nextBySubject the subject whose next message is requested
 * @param batch the maximum number of messages, 0 for a single message that is not sent as a batch
 * @param maxBytes the maximum number of bytes, 0 for the server's default
 * @param startTime the time to start at
 * @param multiLast the subjects whose last messages are requested
 * @param upToSequence the highest sequence to consider
 * @param upToTime the latest timestamp to consider
 * @param isWithoutHeaders whether payloads are requested without headers
 */
public record MessageGetRequest(
        @JsonName("seq") @Unsigned long sequence,
        @JsonName("last_by_subj") String lastBySubject,
        @JsonName("next_by_subj") String nextBySubject,
        long batch,
        long maxBytes,
        @Nullable Instant startTime,
        List<String> multiLast,
        @JsonName("up_to_seq") @Unsigned long upToSequence,
        @Nullable Instant upToTime,
        @JsonName("no_hdr") boolean isWithoutHeaders) {

    /**
     * Parses a request.
     *
     * @throws dev.natsbroker.broker.json.GoJsonException with the message for the client
     */
    public static MessageGetRequest read(byte[] json, UnknownFields unknown) {
        return GoJson.read(json, MessageGetRequest.class, unknown);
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
}
