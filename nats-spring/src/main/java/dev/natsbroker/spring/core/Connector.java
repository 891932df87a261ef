package dev.natsbroker.spring.core;

import dev.natsbroker.spring.FreshThreads;
import dev.natsbroker.spring.client.ClientOptions;
import dev.natsbroker.spring.client.ReaderWatch;
import dev.natsbroker.spring.client.dial.Dialer;
import dev.natsbroker.spring.client.dial.ServerUrls;
import dev.natsbroker.spring.core.connection.ConnectionErrors;
import dev.natsbroker.spring.core.connection.DeniedSubjects;
import dev.natsbroker.spring.support.BouncyCastle;
import io.nats.client.AuthenticationException;
import io.nats.client.Connection;
import io.nats.client.Options;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Establishes the initial connection on a dedicated thread, retrying until it succeeds or is canceled. After that, the client library handles
 * reconnects.
 */
final class Connector {
    private static final Logger log = LoggerFactory.getLogger(DefaultNatsConnectionFactory.class);

    private final String name;
    private final Supplier<Options> options;
    private final Duration retryDelay;
    private final LongConsumer onSlowConsumer;
    private final DeniedSubjects denied;
    private final CompletableFuture<Connection> connected = new CompletableFuture<>();
    private final CountDownLatch attempted = new CountDownLatch(1);
    private final CountDownLatch cancelled = new CountDownLatch(1);
    private volatile @Nullable NatsConnectionException lastFailure;

    Connector(
            String name,
            Supplier<Options> options,
            Duration retryDelay,
            LongConsumer onSlowConsumer,
            DeniedSubjects denied) {
        this.name = name;
        this.options = options;
        this.retryDelay = retryDelay;
        this.onSlowConsumer = onSlowConsumer;
        this.denied = denied;
    }

    /** Completes with the connection, or exceptionally after {@link #cancel}. */
    CompletableFuture<Connection> connected() {
        return connected;
    }

    /** Why the last attempt failed; null if none has failed. */
    @Nullable
    NatsConnectionException lastFailure() {
        return lastFailure;
    }

    /** Keeps the JVM alive, as the connection will later, so that an application with only listeners waits for its server. */
    void startInBackground() {
        Thread thread =
                FreshThreads.unstarted(Thread.ofPlatform().name("nats-connect-" + name), this::connectUntilCancelled);
        thread.setDaemon(false);
        thread.start();
    }

    /** Waits until the first attempt has succeeded or failed, at most for {@code limit}. */
    void awaitFirstAttempt(Duration limit) throws InterruptedException {
        attempted.await(limit.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Makes one attempt on the calling thread. */
    void connectOnce() {
        try {
            connectAndComplete();
        } catch (NatsConnectionException e) {
            connected.completeExceptionally(e);
            throw e;
        }
    }

    /** Cancels connecting; a connection that is being established is closed immediately. */
    void cancel() {
        cancelled.countDown();
        attempted.countDown();
        connected.completeExceptionally(
                new ConnectionStoppedException("NATS connection '" + name + "' was closed", lastFailure));
    }

    private void connectUntilCancelled() {
        try {
            do {
                try {
                    connectAndComplete();
                } catch (NatsConnectionException e) {
                    report(e);
                }
                attempted.countDown();
            } while (!connected.isDone() && !cancelled.await(retryDelay.toNanos(), TimeUnit.NANOSECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Error e) {
            log.error("NATS connection '{}' cannot be established", name, e);
            attempted.countDown();
            connected.completeExceptionally(
                    new NatsConnectionException("NATS connection '" + name + "' cannot be established: " + e, e));
        }
    }

    private void connectAndComplete() {
        Connection connection = connect();
        if (!connected.complete(connection)) {
            closeQuietly(connection);
        }
    }

    /** Repeated failures with the same cause are logged only once. */
    private void report(NatsConnectionException failure) {
        NatsConnectionException before = lastFailure;
        lastFailure = failure;
        String message = String.valueOf(failure.getMessage());
        if (before == null || !message.equals(before.getMessage())) {
            log.warn("{}; trying again every {} ms", message, retryDelay.toMillis());
        }
    }

    /** Any failure may be transient: a resource that the options depend on, such as a file, may be temporarily missing. */
    private Connection connect() {
        try {
            return connect(options.get());
        } catch (NatsConnectionException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new NatsConnectionException(
                    "NATS connection '" + name + "' cannot be established: "
                            + (e.getMessage() == null ? e : e.getMessage()),
                    e);
        }
    }

    private Connection connect(Options current) {
        ConnectionErrors errors =
                new ConnectionErrors(name, ClientOptions.errorListenerOf(current), onSlowConsumer, this::onServerError);
        if (current.getAuthHandler() != null) {
            BouncyCastle.avoidNativeCode();
        }
        Options dialing = Dialer.prepare(current)
                .errorListener(errors)
                .dataPortType(FilteringDataPort.typeFor(current))
                .build();
        try {
            Connection connection = ReaderWatch.connect(name, dialing);
            errors.connectionEstablished();
            return connection;
        } catch (AuthenticationException e) {
            throw refused(current, e);
        } catch (IOException e) {
            String refusal = errors.refusedLogin();
            if (refusal != null) {
                throw refused(
                        current,
                        new AuthenticationException("Authentication error connecting to NATS server: " + refusal));
            }
            Throwable cause = causeOf(e, errors, dialing);
            throw new NatsConnectionException(
                    "NATS connection '" + name + "' to " + servers(current) + " failed: " + reason(cause), cause);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NatsConnectionException("Interrupted while connecting to " + servers(current), e);
        }
    }

    private NatsConnectionException refused(Options current, AuthenticationException e) {
        return new NatsConnectionException(
                "NATS connection '" + name + "' was refused by " + servers(current) + ": " + e.getMessage(), e);
    }

    private void onServerError(Connection connection, String error) {
        SubscriptionPermission.onError(connection, error);
        denied.onError(connection, error);
    }

    private static String servers(Options options) {
        return options.getServers().stream()
                .map(uri -> uri.getScheme() + "://" + ServerUrls.readable(uri.getHost()) + ":" + uri.getPort())
                .toList()
                .toString();
    }

    private static Throwable causeOf(IOException e, ConnectionErrors errors, Options dialing) {
        Exception mismatch = Dialer.mismatchOf(dialing);
        Exception reported = mismatch == null ? errors.lastException() : mismatch;
        return reported == null ? e : reported;
    }

    private static String reason(Throwable cause) {
        for (Throwable t = cause; t != null; t = t.getCause()) {
            if (t instanceof GeneralSecurityException || t.getCause() == null) {
                return t.getMessage() == null ? t.toString() : t.getMessage();
            }
        }
        return cause.toString();
    }

    static void closeQuietly(Connection connection) {
        try {
            connection.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
