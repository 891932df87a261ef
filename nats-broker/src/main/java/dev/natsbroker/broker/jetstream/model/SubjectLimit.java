package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.GoJsonReader;
import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import dev.natsbroker.broker.json.JsonWritable;
import java.util.List;
import tools.jackson.core.JsonGenerator;

/**
 * An entry of {@code max_ack_pending_per_subject}.
 *
 * @param filterSubject the subjects that it applies to; empty for all
 * @param wildcards the {@code *} tokens that form the key, counted from 1; none for the whole subject
 * @param maxAckPending maximum unacknowledged messages of one key
 */
public record SubjectLimit(String filterSubject, List<Long> wildcards, long maxAckPending) implements JsonWritable {
    private static final JsonFields<SubjectLimit, Draft> FIELDS = JsonFields.<SubjectLimit, Draft>of()
            .optional(
                    "filter_subject",
                    JsonType.TEXT,
                    SubjectLimit::filterSubject,
                    (draft, value) -> draft.filter = value)
            .optional(
                    "wildcards",
                    JsonType.listOf(JsonType.INT),
                    SubjectLimit::wildcards,
                    (draft, value) -> draft.wildcards = value)
            .field("max_ack_pending", JsonType.INT, SubjectLimit::maxAckPending, (draft, value) -> draft.max = value)
            .build();

    static final JsonType<List<SubjectLimit>> LIST =
            JsonType.listOf(JsonType.object(FIELDS, Draft::new, Draft::finish));

    public SubjectLimit {
        wildcards = List.copyOf(wildcards);
    }

    /** Reads one entry, and rejects unknown fields. */
    public static SubjectLimit fromJson(byte[] json) {
        return GoJsonReader.read(json, GoJsonReader.Unknown.REJECT, FIELDS, new Draft())
                .finish();
    }

    /** The filter, never empty. */
    public String filter() {
        return filterSubject.isEmpty() ? ">" : filterSubject;
    }

    @Override
    public void writeTo(JsonGenerator json) {
        FIELDS.write(json, this);
    }

    private static final class Draft {
        private String filter = "";
        private List<Long> wildcards = List.of();
        private long max;

        private SubjectLimit finish() {
            return new SubjectLimit(filter, wildcards, max);
        }
    }
}
