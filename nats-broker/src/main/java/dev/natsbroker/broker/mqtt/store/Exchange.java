package dev.natsbroker.broker.mqtt.store;

import dev.natsbroker.broker.json.GoJson;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** One request, and the interpretation of its responses. Owned by an event loop. */
abstract class Exchange<T> {

    final CompletableFuture<T> result = new CompletableFuture<>();
    final String subject;
    final String headers;
    final byte[] payload;

    /** Whether it may be sent again while its outcome is unknown. */
    final boolean isIdempotent;

    /** Whether errors end it after one {@code js_api_timeout}; silence never does, because JetStream may only be slow. */
    boolean failsEarly;

    /** Must succeed before it is sent again after {@code js_api_timeout}, when its sender may have lost the right to. */
    @Nullable
    Supplier<CompletableFuture<?>> fence;

    int token;
    int ticksOpen;
    int ticksLeft;
    int ticksToResend;

    /** An error that counts unless a result follows before the timeout. */
    @Nullable
    RuntimeException rejection;

    Exchange(String subject, String headers, byte[] payload, boolean isIdempotent) {
        this.subject = subject;
        this.headers = headers;
        this.payload = payload;
        this.isIdempotent = isIdempotent;
    }

    /**
     * Returns the result, or null if a further response is needed.
     *
     * @throws StoreException if the response is an error
     */
    abstract @Nullable T read(MessageSnapshot response);

    /** The JSON of a response that is no error. */
    final JsonNode json(MessageSnapshot response) {
        requireNoStatus(response);
        JsonNode json = GoJson.tree(response.payload());
        if (json.has("error")) {
            throw StoreException.of(subject, json.path("error"));
        }
        return json;
    }

    final void requireNoStatus(MessageSnapshot response) {
        if (response.status() != 0) {
            throw new StoreException(StoreException.Kind.UNAVAILABLE, subject + ": status " + response.status());
        }
    }
}
