package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.JetStreamApi;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.LeaderWait;
import dev.natsbroker.spring.core.NatsConnectionException;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsTimeoutException;
import io.nats.client.Connection;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Waits for a connection or for an election, without a thread. */
record Outages(NatsConnectionFactory connections) {
    private static final Duration PAUSE = Duration.ofMillis(500);

    /** A cluster that does not respond for longer may be denying the request, or lack JetStream. */
    private static final int RETRIES_IN_CLUSTER = 60;

    /** Emits the connection once it has been established. */
    Mono<Connection> connected() {
        return ReactiveThreads.<CompletableFuture<Connection>>on(ReactiveThreads.SENDS, connections::whenConnected)
                .flatMap(Mono::fromFuture);
    }

    /** Makes a blocking request once there is a connection, and retries it after an outage. */
    <T> Mono<T> request(Callable<? extends @Nullable T> request) {
        Mono<T> attempt = connected()
                .filter(connection -> !isReconnecting())
                .repeatWhenEmpty(rounds -> rounds.concatMap(round -> pause()))
                .then(ReactiveThreads.<T>on(ReactiveThreads.SETUP, request));
        return attempt.retryWhen(Retry.from(failures -> failures.concatMap(failure ->
                mayPass(failure.failure(), failure.totalRetries()) ? pause() : Mono.error(failure.failure()))));
    }

    /** Subscribes again while a stream or its consumer is missing that the application has declared, and is still trying to create. */
    <T> Flux<T> onceDeclared(String stream, Flux<T> reading) {
        if (!(connections instanceof DefaultNatsConnectionFactory own)) {
            return reading;
        }
        return Flux.defer(() -> {
            // Also read beforehand, because the provisioning may end while the response is on its way.
            AtomicBoolean wasPending = new AtomicBoolean();
            return reading.doFirst(
                            () -> wasPending.set(own.pendingDeclarations().includes(stream)))
                    .retryWhen(Retry.from(signals -> signals.concatMap(signal -> isMissing(signal.failure())
                                    && (wasPending.get()
                                            || own.pendingDeclarations().includes(stream))
                            ? pause()
                            : Mono.error(signal.failure()))));
        });
    }

    static boolean isMissing(Throwable failure) {
        return hasCode(failure, ErrorCodes.CONSUMER_NOT_FOUND) || hasCode(failure, ErrorCodes.STREAM_NOT_FOUND);
    }

    private boolean isReconnecting() {
        Connection.Status status = connections.getStatus();
        return status != Connection.Status.CONNECTED && status != Connection.Status.CLOSED;
    }

    private Mono<Boolean> pause() {
        return ReactiveThreads.after(connections.getClock(), PAUSE);
    }

    private boolean mayPass(Throwable failure, long retries) {
        if (connections instanceof DefaultNatsConnectionFactory
                && !connections.whenConnected().isDone()) {
            return true; // the connection was stopped or is being replaced, and the next attempt waits for its
            // successor
        }
        Connection connection = connections.getConnectionIfPresent();
        if (connection == null || connection.getStatus() == Connection.Status.CLOSED || !isUnanswered(failure)) {
            return false;
        }
        boolean isClustered = LeaderWait.isClustered(JetStreamApi.bind(connection, connections.getJetStreamOptions()));
        return isReconnecting() || retries < (isClustered ? RETRIES_IN_CLUSTER : 1);
    }

    static boolean isUnanswered(Throwable failure) {
        return failure instanceof NatsTimeoutException
                || failure instanceof NatsConnectionException
                || hasCode(failure, ErrorCodes.CLUSTER_NOT_AVAILABLE)
                || hasCode(failure, ErrorCodes.STREAM_OFFLINE)
                || hasCode(failure, ErrorCodes.CONSUMER_OFFLINE);
    }

    static boolean hasCode(Throwable failure, int code) {
        return failure instanceof JetStreamException refusal && refusal.getErrorCode() == code;
    }
}
