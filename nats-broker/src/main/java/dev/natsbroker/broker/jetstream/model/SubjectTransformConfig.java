package dev.natsbroker.broker.jetstream.model;

import static dev.natsbroker.broker.json.JsonType.TEXT;

import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;

/**
 * The configuration of a subject transform.
 *
 * @param source the filter; empty for all
 * @param destination the pattern of the new subject; empty for unchanged
 */
public record SubjectTransformConfig(String source, String destination) {
    static final JsonFields<SubjectTransformConfig, Draft> FIELDS = JsonFields.<SubjectTransformConfig, Draft>of()
            .field("src", TEXT, SubjectTransformConfig::source, (draft, value) -> draft.source = value)
            .field("dest", TEXT, SubjectTransformConfig::destination, (draft, value) -> draft.destination = value)
            .build();

    public static final JsonType<SubjectTransformConfig> JSON = JsonType.object(FIELDS, Draft::new, Draft::finish);

    /** The fields parsed so far. */
    static final class Draft {
        private String source = "";
        private String destination = "";

        private SubjectTransformConfig finish() {
            return new SubjectTransformConfig(source, destination);
        }
    }
}
