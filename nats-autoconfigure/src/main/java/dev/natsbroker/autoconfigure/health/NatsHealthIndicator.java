package dev.natsbroker.autoconfigure.health;

import dev.natsbroker.spring.client.dial.Dialer;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.connection.DeniedSubjects;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.listener.RoundTrips;
import dev.natsbroker.spring.listener.jetstream.queue.ListenerWait;
import dev.natsbroker.spring.listener.jetstream.run.StreamListenerContainer;
import dev.natsbroker.spring.permission.UserPermissions;
import dev.natsbroker.spring.support.Secrets;
import io.nats.client.Connection;
import io.nats.client.Connection.Status;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.ServerInfo;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/**
 * Health indicator for one connection. Reports up while the server responds, out of service while the connection is draining, down while it is
 * not established, lost or closed, and unknown while it is not needed. Also down while a listener on the connection cannot consume,
 * or the server denies a subject that the application needs.
 * Each check takes one round trip to the server, in which it also asks what the consumers of JetStream listeners have missed.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class NatsHealthIndicator extends AbstractHealthIndicator {
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);

    private final NatsConnectionFactory connectionFactory;
    private final Supplier<Collection<NatsListenerContainer>> listeners;
    private final Supplier<UserPermissions> permissions;

    /** Creates an indicator for this factory's connection. The indicator never opens a connection. */
    public NatsHealthIndicator(NatsConnectionFactory connectionFactory) {
        this(connectionFactory, List::of);
    }

    /** Creates an indicator for this factory's connection and those of the listeners that use it. */
    public NatsHealthIndicator(
            NatsConnectionFactory connectionFactory, Supplier<Collection<NatsListenerContainer>> listeners) {
        this(connectionFactory, listeners, () -> UserPermissions.of(connectionFactory, listeners.get()));
    }

    NatsHealthIndicator(
            NatsConnectionFactory connectionFactory,
            Supplier<Collection<NatsListenerContainer>> listeners,
            Supplier<UserPermissions> permissions) {
        super("NATS health check failed");
        this.connectionFactory = connectionFactory;
        this.listeners = listeners;
        this.permissions = permissions;
    }

    @Override
    protected void doHealthCheck(Health.Builder builder) {
        Connection connection = connectionFactory.getConnectionIfPresent();
        builder.withDetail("connection", connectionFactory.getName());
        JetStreamOptions jetStream = connectionFactory.getJetStreamOptions();
        if (!jetStream.isDefaultPrefix()) {
            builder.withDetail("jetStreamApi", jetStream.getPrefix() + ">");
        }
        if (connectionFactory.isUnused()) {
            builder.unknown().withDetail("status", "not used yet");
            return;
        }
        if (connection == null) {
            builder.down().withDetail("status", "not connected yet");
            if (connectionFactory instanceof DefaultNatsConnectionFactory own) {
                describeFailure(builder, own.connectFailure());
            }
            return;
        }
        Status status = connectionFactory.getStatus();
        builder.withDetail("status", connectionFactory.isDraining() ? "DRAINING" : status.name());
        if (connectionFactory.isDraining()) {
            builder.outOfService();
        } else if (status == Status.CONNECTED) {
            Map<String, Supplier<@Nullable Map<String, Long>>> missed = askMissed();
            checkServer(builder, connection);
            describeMissed(builder, missed);
            describeMisplaced(builder);
            describeFailed(builder);
            describeWaiting(builder);
            describeReactiveConsumers(builder);
            checkListeners(builder);
            checkPermissions(builder);
        } else {
            builder.down();
            describeLastError(builder, connection);
            describeFailure(builder, Dialer.mismatchOf(connection.getOptions()));
        }
    }

    private Map<String, Supplier<@Nullable Map<String, Long>>> askMissed() {
        Map<String, Supplier<@Nullable Map<String, Long>>> responses = new TreeMap<>();
        for (NatsListenerContainer listener : listeners.get()) {
            if (listener instanceof StreamListenerContainer jetStream
                    && listener.getConnectionFactory() == connectionFactory) {
                responses.put(listener.getId(), jetStream.askMissed());
            }
        }
        return responses;
    }

    /** The status stays: a restart brings no message back, and would make a listener that is behind miss more. */
    private static void describeMissed(
            Health.Builder builder, Map<String, Supplier<@Nullable Map<String, Long>>> responses) {
        Map<String, Map<String, Long>> missed = new TreeMap<>();
        responses.forEach((listener, response) -> {
            Map<String, Long> byCause = response.get();
            if (byCause != null && !byCause.isEmpty()) {
                missed.put(listener, byCause);
            }
        });
        if (!missed.isEmpty()) {
            builder.withDetail("missed", missed);
        }
    }

    /** The status stays, because the fault is a publisher's. */
    private void describeMisplaced(Health.Builder builder) {
        Map<String, Map<String, Long>> misplaced = new TreeMap<>();
        for (NatsListenerContainer listener : listeners.get()) {
            if (listener instanceof StreamListenerContainer jetStream
                    && listener.getConnectionFactory() == connectionFactory) {
                misplaced.put(listener.getId(), jetStream.getMisplaced());
            }
        }
        misplaced.values().removeIf(Map::isEmpty);
        if (!misplaced.isEmpty()) {
            builder.withDetail("misplaced", misplaced);
        }
    }

    /** The status stays, because other messages pass them. A listener reports it as its problem if they do not. */
    private void describeFailed(Health.Builder builder) {
        Map<String, Long> failed = new TreeMap<>();
        for (NatsListenerContainer listener : listeners.get()) {
            if (listener instanceof StreamListenerContainer jetStream
                    && listener.getConnectionFactory() == connectionFactory) {
                failed.put(listener.getId(), jetStream.countKept());
            }
        }
        failed.values().removeIf(count -> count == 0);
        if (!failed.isEmpty()) {
            builder.withDetail("failed", failed);
        }
    }

    /** The status stays, because a restart does not end an outage of another service. */
    private void describeWaiting(Health.Builder builder) {
        Map<String, Map<String, String>> waiting = new TreeMap<>();
        for (NatsListenerContainer listener : listeners.get()) {
            if (listener instanceof StreamListenerContainer jetStream
                    && listener.getConnectionFactory() == connectionFactory
                    && jetStream.getWait() instanceof ListenerWait wait) {
                waiting.put(listener.getId(), wait.describe());
            }
        }
        if (!waiting.isEmpty()) {
            builder.withDetail("waiting", waiting);
        }
    }

    /** The status stays, because an application may consume for a single request, and handle the error itself. */
    private void describeReactiveConsumers(Health.Builder builder) {
        if (connectionFactory instanceof DefaultNatsConnectionFactory own
                && !own.reactiveConsumers().failures().isEmpty()) {
            builder.withDetail("failedConsumers", own.reactiveConsumers().failures());
        }
    }

    private void checkListeners(Health.Builder builder) {
        Map<String, String> problems = new TreeMap<>();
        for (NatsListenerContainer listener : listeners.get()) {
            String problem = listener.getConnectionFactory() == connectionFactory ? listener.getProblem() : null;
            if (problem != null) {
                problems.put(listener.getId(), Secrets.hide(problem));
            }
        }
        if (!problems.isEmpty()) {
            builder.down().withDetail("listeners", problems);
        }
    }

    private void checkPermissions(Health.Builder builder) {
        List<DeniedSubjects.Denial> denials = connectionFactory instanceof DefaultNatsConnectionFactory own
                ? own.deniedSubjects().all()
                : List.of();
        if (denials.isEmpty()) {
            return;
        }
        UserPermissions.Missing missing = permissions.get().missingIn(denials);
        if (!missing.essential().isEmpty()) {
            builder.down().withDetail("permissions", missing.essential());
        }
        if (!missing.others().isEmpty()) {
            builder.withDetail("denied", missing.others());
        }
    }

    private static void checkServer(Health.Builder builder, Connection connection) {
        try {
            long start = System.nanoTime();
            RoundTrips.flush(connection, ANSWER_LIMIT);
            builder.up().withDetail("roundTripMicros", (System.nanoTime() - start) / 1000);
        } catch (TimeoutException | IllegalStateException e) {
            builder.down(e);
            describeLastError(builder, connection);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            builder.unknown();
        }
        describeServer(builder, connection.getServerInfo());
        builder.withDetail("url", Secrets.hide(String.valueOf(connection.getConnectedUrl())));
    }

    private static void describeServer(Health.Builder builder, ServerInfo server) {
        builder.withDetail("serverName", String.valueOf(server.getServerName()))
                .withDetail("serverVersion", String.valueOf(server.getVersion()))
                .withDetail("jetStream", server.isJetStreamAvailable());
    }

    private static void describeFailure(Health.Builder builder, @Nullable Exception failure) {
        if (failure != null) {
            builder.withDetail("lastError", Secrets.hide(String.valueOf(failure.getMessage())));
        }
    }

    private static void describeLastError(Health.Builder builder, Connection connection) {
        String lastError = connection.getLastError();
        if (lastError != null && !lastError.isEmpty()) {
            builder.withDetail("lastError", Secrets.hide(lastError));
        }
    }
}
