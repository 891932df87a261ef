package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.json.GoJson;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Why the delivery of a message has ended, fit for header values.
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
        JsonNode json = objectIn(text);
        JsonNode cause = json.path("cause");
        JsonNode message = json.path("message");
        return cause.isString() || message.isString()
                ? new TermReason(cause.stringValue(TERMINATED), message.stringValue(""))
                : new TermReason(TERMINATED, text);
    }

    /** The reason of a termination that declines its dead letter with {@code "dead_letter":false}; null for any other. */
    static @Nullable String ofDiscard(String text) {
        JsonNode json = objectIn(text);
        JsonNode wanted = json.path("dead_letter");
        return wanted.isBoolean() && !wanted.booleanValue()
                ? json.path("message").stringValue("")
                : null;
    }

    /** Whether a client says that it has stored a dead letter itself, as every release of the Spring starter does. */
    static boolean announcesDeadLetter(String reason) {
        return reason.startsWith("dead letter:");
    }

    private static JsonNode objectIn(String text) {
        try {
            return text.startsWith("{")
                    ? GoJson.tree(text.getBytes(StandardCharsets.UTF_8))
                    : MissingNode.getInstance();
        } catch (JacksonException e) {
            return MissingNode.getInstance();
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
