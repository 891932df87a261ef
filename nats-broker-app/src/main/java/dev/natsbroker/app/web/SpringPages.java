package dev.natsbroker.app.web;

import dev.natsbroker.broker.runtime.ServerLog;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;

/**
 * Spring's endpoints on the broker's monitoring port. Requests wait until Spring has started. The first request starts Spring if nothing else
 * has, because most servers never receive one. Thread-safe.
 */
public final class SpringPages implements BiFunction<HttpServerRequest, HttpServerResponse, Mono<Void>> {
    private static final int UNAVAILABLE = 503;

    private final ServerLog log;
    private final AtomicReference<@Nullable Runnable> unstarted = new AtomicReference<>();
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private volatile BiFunction<HttpServerRequest, HttpServerResponse, Mono<Void>> handler =
            (request, response) -> response.sendNotFound();

    /** @param log learns why the pages are not available */
    public SpringPages(ServerLog log) {
        this.log = log;
    }

    /** @param spring starts Spring; called at most once, on its own thread */
    public void startOnRequest(Runnable spring) {
        unstarted.set(spring);
    }

    /** Sets Spring's handler, which receives requests after {@link #open}. */
    void answerBy(BiFunction<HttpServerRequest, HttpServerResponse, Mono<Void>> newHandler) {
        handler = newHandler;
    }

    /** Lets requests through, once Spring has fully started and its health endpoint reports that. */
    public void open() {
        ready.complete(null);
    }

    @Override
    public Mono<Void> apply(HttpServerRequest request, HttpServerResponse response) {
        Runnable spring = unstarted.getAndSet(null);
        if (spring != null) {
            Thread starter = new Thread(() -> start(spring), "spring-start");
            starter.setDaemon(true);
            starter.start();
        }
        return Mono.fromFuture(ready, true)
                .then(Mono.defer(() -> handler.apply(request, response)))
                .onErrorResume(SpringFailedException.class, failure -> unavailable(response));
    }

    private void start(Runnable spring) {
        try {
            spring.run();
        } catch (RuntimeException e) {
            log.error("The pages below /actuator are not available: " + e.getMessage());
            ready.completeExceptionally(new SpringFailedException(e));
        }
    }

    private static Mono<Void> unavailable(HttpServerResponse response) {
        return response.status(UNAVAILABLE)
                .sendString(Mono.just("This page is not available, see the log of the server\n"))
                .then();
    }

    /** Thrown when Spring has failed to start. */
    private static final class SpringFailedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        SpringFailedException(Throwable cause) {
            super(cause);
        }
    }
}
