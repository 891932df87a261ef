package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.json.UnknownFields;
import java.util.List;

/**
 * An entry of {@code max_ack_pending_per_subject}.
 *
 * @param filterSubject the subjects that it applies to; empty for all
 * @param wildcards the {@code *} tokens that form the key, counted from 1; none for the whole subject
 * @param maxAckPending maximum unacknowledged messages of one key
 */
public record SubjectLimit(
        @OmitEmpty String filterSubject, @OmitEmpty List<Long> wildcards, long maxAckPending) {

    public SubjectLimit {
        wildcards = List.copyOf(wildcards);
    }

    /** Reads one entry, and rejects unknown fields. */
    public static SubjectLimit fromJson(byte[] json) {
        return GoJson.read(json, SubjectLimit.class, UnknownFields.REJECT);
    }

    /** The filter, never empty. */
    public String filter() {
        return filterSubject.isEmpty() ? ">" : filterSubject;
    }
}
