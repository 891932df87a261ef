package dev.natsbroker.app.migrate;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.GoTime;
import java.time.Duration;
import java.time.Instant;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The info of a stream.
 *
 * @param json the response
 */
record StreamDetails(JsonNode json) {

    ObjectNode config() {
        return (ObjectNode) json.path("config");
    }

    String created() {
        return GoJson.text(GoTime.parse(json.path("created").asString()));
    }

    long messages() {
        return state("messages");
    }

    long first() {
        return state("first_seq");
    }

    long last() {
        return state("last_seq");
    }

    /** The number of sequences between the first and the last that have no message. */
    long deletedCount() {
        return messages() == 0 ? 0 : last() - first() + 1 - messages();
    }

    long lastTimeNanos() {
        return nanosOf(json.path("state").path("last_ts"));
    }

    /** The server's API level; 0 before nats-server 2.11. */
    int apiLevel() {
        return config().path("metadata").path("_nats.level").asInt(0);
    }

    private long state(String member) {
        return json.path("state").path(member).asLong();
    }

    /** Nanoseconds since the epoch; 0 for Go's zero time. */
    static long nanosOf(JsonNode time) {
        Instant instant = GoTime.parse(time.asString());
        return instant.isBefore(Instant.EPOCH)
                ? 0
                : Duration.between(Instant.EPOCH, instant).toNanos();
    }
}
