package dev.natsbroker.bench.faults;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.json.GoJson;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A connection of the official client that is pinned to one server, so that both sides of a partition receive requests. Thread-safe. */
record Client(Connection connection) implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    static Client of(Server server, String user) {
        Options options = Options.builder()
                .server("nats://" + server.address() + ":4222")
                .userInfo(user, user)
                .ignoreDiscoveredServers()
                .maxReconnects(-1)
                .reconnectWait(Duration.ofMillis(250))
                .reconnectBufferSize(0)
                .connectionTimeout(TIMEOUT)
                .requestCleanupInterval(Duration.ofMillis(250))
                .errorListener(new ErrorListener() {})
                .build();
        return Patience.retry("a connection to " + server, () -> {
            server.requireRunning();
            return connect(options);
        });
    }

    static Client of(LoopbackServer server) {
        Options options = Options.builder()
                .server(server.url())
                .ignoreDiscoveredServers()
                .connectionTimeout(TIMEOUT)
                .errorListener(new ErrorListener() {})
                .build();
        return Patience.retry("a connection to " + server, () -> connect(options));
    }

    private static Client connect(Options options) throws IOException {
        try {
            return new Client(Nats.connect(options));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    /** Sends a request and returns the response, which may be an error. Fails on timeout. */
    CompletableFuture<JsonNode> send(String subject, @Nullable Headers headers, String body, Duration timeout) {
        try {
            return connection
                    .requestWithTimeout(subject, headers, body.getBytes(UTF_8), timeout)
                    .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .thenApply(Client::read);
        } catch (IllegalStateException disconnected) {
            return CompletableFuture.failedFuture(disconnected);
        }
    }

    private static JsonNode read(Message answer) {
        if (answer.isStatusMessage()) {
            throw new IllegalStateException(answer.getStatus().toString());
        }
        return GoJson.tree(answer.getData().length == 0 ? "{}".getBytes(UTF_8) : answer.getData());
    }

    /** Sends a JetStream API request. {@code json} uses single quotes for double quotes. */
    CompletableFuture<JsonNode> ask(String endpoint, String json) {
        return send("$JS.API." + endpoint, null, json.replace('\'', '"'), TIMEOUT);
    }

    /** Sends a JetStream API request and waits for the response. Throws on an error response. */
    JsonNode call(String endpoint, String json) throws IOException {
        return accepted(await(ask(endpoint, json)));
    }

    static JsonNode await(CompletableFuture<JsonNode> answer) throws IOException {
        try {
            return answer.join();
        } catch (CompletionException | CancellationException e) {
            throw new IOException("no answer: " + e.getMessage(), e);
        }
    }

    static JsonNode accepted(JsonNode answer) throws IOException {
        if (answer.has("error")) {
            throw new IOException("refused: " + answer.path("error"));
        }
        return answer;
    }

    /** The {@code err_code} of an error response, otherwise 0. */
    static int errorOf(JsonNode answer) {
        return answer.path("error").path("err_code").asInt(0);
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
