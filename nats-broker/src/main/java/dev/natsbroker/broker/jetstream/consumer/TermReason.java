package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.json.GoJson;
import java.nio.charset.StandardCharsets;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Why a message becomes a dead letter, fit for header values.
 *
 * @param cause the kind of failure
 * @param message its description, or empty
 */
record TermReason(String cause, String message) {
    static final TermReason MAX_DELIVER = new TermReason("max_deliver", "No delivery was acknowledged");

    private static final String TERMINATED = "terminated";
    private static final int LENGTH_MAX = 1_024;

    TermReason {
        cause = oneLine(cause);
        message = oneLine(message);
    }

    /** Reads what follows {@code +TERM}: an object with {@code cause} and {@code message}, or any text. */
    static TermReason parse(String text) {
        TermReason plain = new TermReason(TERMINATED, text);
        if (!text.startsWith("{")) {
            return plain;
        }
        try {
            JsonNode json = GoJson.tree(text.getBytes(StandardCharsets.UTF_8));
            JsonNode cause = json.path("cause");
            JsonNode message = json.path("message");
            return cause.isString() || message.isString()
                    ? new TermReason(
                            cause.isString() ? cause.asString() : TERMINATED,
                            message.isString() ? message.asString() : "")
                    : plain;
        } catch (JacksonException e) {
            return plain;
        }
    }

    /** Some clients reject a message whose headers are not printable ASCII. */
    private static String oneLine(String text) {
        return text.substring(0, Math.min(text.length(), LENGTH_MAX))
                .replaceAll("\\s+", " ")
                .replaceAll("[^ -~]", "?")
                .strip();
    }
}
