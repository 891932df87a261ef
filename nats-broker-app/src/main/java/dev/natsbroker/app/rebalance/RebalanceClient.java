package dev.natsbroker.app.rebalance;

import dev.natsbroker.app.remote.EndpointException;
import dev.natsbroker.broker.json.GoJson;
import io.nats.client.Connection;
import io.nats.client.Message;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** The requests about a rebalance. All can be repeated, and are while the cluster has no meta leader. */
record RebalanceClient(Connection connection) {
    private static final String PREFIX = "$BROKER.API.REBALANCE.";
    private static final int UNAVAILABLE = 10008;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Long enough for an election. */
    private static final Duration RETRY_LIMIT = Duration.ofSeconds(12);

    private static final Duration RETRY_DELAY = Duration.ofMillis(250);

    JsonNode ask(String verb) throws InterruptedException {
        return ask(verb, new byte[0]);
    }

    JsonNode confirm(String id) throws InterruptedException {
        return ask("PLAN", GoJson.compact(Map.of("confirm", id)));
    }

    private JsonNode ask(String verb, byte[] body) throws InterruptedException {
        long start = System.nanoTime();
        while (true) {
            JsonNode response = send(verb, body);
            if (response != null && !response.has("error")) {
                return response;
            }
            if (response != null && response.at("/error/err_code").asInt(0) != UNAVAILABLE) {
                throw new EndpointException(response.at("/error/description").asString(""));
            }
            if (System.nanoTime() - start > RETRY_LIMIT.toNanos()) {
                throw new EndpointException("no meta leader responds to " + PREFIX + verb
                        + ": check that the user belongs to the system account, and that the servers form a JetStream cluster."
                        + " A rebalance that has started continues; see --status");
            }
            Thread.sleep(RETRY_DELAY.toMillis());
        }
    }

    private @Nullable JsonNode send(String verb, byte[] body) throws InterruptedException {
        try {
            Message response = connection.request(PREFIX + verb, body, TIMEOUT);
            return response == null || response.isStatusMessage() ? null : GoJson.tree(response.getData());
        } catch (IllegalStateException disconnected) {
            return null;
        } catch (JacksonException e) {
            throw new EndpointException(
                    "the response to " + PREFIX + verb + " is not JSON: find the client that subscribes to it");
        }
    }
}
