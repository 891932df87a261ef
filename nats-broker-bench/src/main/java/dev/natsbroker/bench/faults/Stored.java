package dev.natsbroker.bench.faults;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Base64;
import tools.jackson.databind.JsonNode;

/** A message in a stream. */
record Stored(long sequence, String text) {
    static final Stored NONE = new Stored(0, "");

    private static final int NO_MESSAGE = 10037;

    /** Parses the response to {@code STREAM.MSG.GET}. */
    static Stored of(JsonNode answer) throws IOException {
        if (Client.errorOf(answer) == NO_MESSAGE) {
            return NONE;
        }
        JsonNode message = Client.accepted(answer).path("message");
        return new Stored(
                message.path("seq").asLong(),
                new String(Base64.getDecoder().decode(message.path("data").asString("")), UTF_8));
    }
}
