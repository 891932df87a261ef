package dev.natsbroker.broker.jetstream.model;

import static dev.natsbroker.broker.json.JsonType.INT;
import static dev.natsbroker.broker.json.JsonType.TEXT;

import dev.natsbroker.broker.json.JsonFields;
import dev.natsbroker.broker.json.JsonType;
import dev.natsbroker.broker.json.JsonWritable;
import tools.jackson.core.JsonGenerator;

/**
 * A JetStream API error.
 *
 * @param code the HTTP-like status
 * @param errCode the code by which clients identify the error
 * @param description the error message
 */
public record ApiError(int code, int errCode, String description) implements JsonWritable {
    private static final JsonFields<ApiError, Void> FIELDS = JsonFields.<ApiError, Void>of()
            .field("code", INT, error -> (long) error.code)
            .optional("err_code", INT, error -> (long) error.errCode)
            .optional("description", TEXT, ApiError::description)
            .build();

    /** The JSON mapping, for fields of responses and infos. */
    public static final JsonType<ApiError> JSON = JsonType.object(FIELDS);

    /** Whether this is an instance of the given catalog entry. */
    public boolean is(JetStreamError error) {
        return errCode == error.errCode();
    }

    public JetStreamException toException() {
        return new JetStreamException(this);
    }

    /** The error as nats-server formats it within other messages and in logs. */
    @Override
    public String toString() {
        return description + " (" + errCode + ')';
    }

    @Override
    public void writeTo(JsonGenerator json) {
        FIELDS.write(json, this);
    }
}
