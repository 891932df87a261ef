package dev.natsbroker.broker.jetstream.peer;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Round trips on the connections to other servers. A round trip ends when the other side has read all that was sent before, or has disconnected. Thread-safe. */
public interface LinkRoundTrips {

    /** The links that {@code opened} returns, or none while it returns null. */
    static LinkRoundTrips of(Supplier<@Nullable LinkRoundTrips> opened) {
        return new LinkRoundTrips() {
            @Override
            public CompletableFuture<Void> roundTripOnRoutes() {
                LinkRoundTrips links = opened.get();
                return links == null ? CompletableFuture.completedFuture(null) : links.roundTripOnRoutes();
            }

            @Override
            public CompletableFuture<Void> roundTripOnGateways() {
                LinkRoundTrips links = opened.get();
                return links == null ? CompletableFuture.completedFuture(null) : links.roundTripOnGateways();
            }

            @Override
            public CompletableFuture<Void> finishReads() {
                LinkRoundTrips links = opened.get();
                return links == null ? CompletableFuture.completedFuture(null) : links.finishReads();
            }
        };
    }

    /** Makes a round trip on each route. */
    CompletableFuture<Void> roundTripOnRoutes();

    /** Makes a round trip on each gateway connection that carries this cluster's subscriptions to another. */
    CompletableFuture<Void> roundTripOnGateways();

    /** Completes when each event loop has passed on the messages that it is reading now, so that a round trip comes after them. */
    CompletableFuture<Void> finishReads();
}
