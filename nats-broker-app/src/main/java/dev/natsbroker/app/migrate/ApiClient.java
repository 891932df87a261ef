package dev.natsbroker.app.migrate;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The JetStream API of one system, as JSON trees: the typed API of jnats would drop the settings that it does not know, and reorder headers.
 * Thread-safe.
 *
 * @param side how messages name the system
 * @param connection the connection to it
 * @param prefix of the subjects of its API
 */
record ApiClient(String side, Connection connection, String prefix) {

    static final Duration TIMEOUT = Duration.ofSeconds(5);

    static final JsonMapper JSON = new JsonMapper();

    /** Long enough for an election. */
    private static final Duration RETRY_LIMIT = Duration.ofSeconds(12);

    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    static ObjectNode object() {
        return JSON.createObjectNode();
    }

    /** Runs requests that can be repeated, until they succeed, are rejected, or the system stays unavailable. */
    static <T> T retrying(Supplier<T> requests) {
        long start = System.nanoTime();
        while (true) {
            try {
                return requests.get();
            } catch (MigrationException e) {
                if (!e.isTransient() || Polling.since(start).compareTo(RETRY_LIMIT) > 0) {
                    throw e;
                }
                Polling.sleep(RETRY_DELAY);
            }
        }
    }

    /** The response to a request that can be repeated. */
    JsonNode call(String request, JsonNode body) {
        return retrying(() -> send(request, body).get());
    }

    /** Sends a request once. The result waits for the response, and throws if that is an error. */
    Supplier<JsonNode> send(String request, JsonNode body) {
        return send(request, null, body.isEmpty() ? new byte[0] : JSON.writeValueAsBytes(body));
    }

    Supplier<JsonNode> send(String request, @Nullable Headers headers, byte[] body) {
        CompletableFuture<@Nullable Message> response = request(prefix + request, headers, body, TIMEOUT);
        return () -> checked(request, response.join());
    }

    /** Sends a request to any subject; completes with null if there is no response. */
    CompletableFuture<@Nullable Message> request(
            String subject, @Nullable Headers headers, byte[] body, Duration timeout) {
        CompletableFuture<@Nullable Message> response = new CompletableFuture<>();
        try {
            connection
                    .requestWithTimeout(subject, headers, body, timeout)
                    .whenComplete((message, failure) -> response.complete(message));
        } catch (IllegalStateException disconnected) {
            response.complete(null);
        }
        return response.completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private JsonNode checked(String request, @Nullable Message message) {
        if (message == null || message.getData().length == 0) {
            throw new MigrationException(side + " does not respond to " + prefix + request
                    + " (check its JetStream, the domain and the user's permissions)");
        }
        JsonNode response = JSON.readTree(message.getData());
        JsonNode error = response.path("error");
        if (error.isObject()) {
            int code = error.path("err_code").asInt(0);
            throw new MigrationException(
                    side + " rejects " + request + ": "
                            + error.path("description").asString("") + " (" + code + ')',
                    code);
        }
        return response;
    }

    /** The elements of the array {@code member} on all pages of a list; fails if the system reports some as missing. */
    List<JsonNode> list(String request, String member) {
        List<JsonNode> all = new ArrayList<>();
        while (true) {
            JsonNode page = call(request, object().put("offset", all.size()));
            if (!page.path("missing").isEmpty()) {
                throw new MigrationException(side + " cannot reach the " + member + ' ' + page.path("missing"));
            }
            page.path(member).forEach(all::add);
            if (page.path(member).isEmpty() || all.size() >= page.path("total").asInt(0)) {
                return all;
            }
        }
    }

    /** The info of a stream, from its leader: without one, a replica may respond with a stale state. */
    StreamDetails info(String stream, boolean withDeleted) {
        return retrying(() -> {
            JsonNode info = send(
                            "STREAM.INFO." + stream, withDeleted ? object().put("deleted_details", true) : object())
                    .get();
            JsonNode cluster = info.path("cluster");
            if (cluster.has("replicas") && cluster.path("leader").asString("").isEmpty()) {
                throw new MigrationException(stream + " has no leader in " + side);
            }
            return new StreamDetails(info);
        });
    }
}
