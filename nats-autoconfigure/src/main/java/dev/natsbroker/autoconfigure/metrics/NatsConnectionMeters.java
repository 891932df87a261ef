package dev.natsbroker.autoconfigure.metrics;

import dev.natsbroker.spring.bucket.BucketBudget;
import dev.natsbroker.spring.client.producer.PublishCounts;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.listener.jetstream.source.ConnectionBudget;
import dev.natsbroker.spring.reactive.ReactiveBacklog;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.nats.client.Connection;
import io.nats.client.Connection.Status;
import io.nats.client.Statistics;
import java.util.Collection;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import org.springframework.util.ClassUtils;

/** Meters for the traffic of each connection, with its name as the tag {@code connection}. */
final class NatsConnectionMeters implements MeterBinder {
    private final Collection<NatsConnectionFactory> connections;

    NatsConnectionMeters(Collection<NatsConnectionFactory> connections) {
        this.connections = connections;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        connections.forEach(connection -> bind(registry, connection));
        if (ClassUtils.isPresent("reactor.core.publisher.Mono", NatsConnectionMeters.class.getClassLoader())) {
            Gauge.builder("nats.client.tasks.waiting", ReactiveBacklog::tasks)
                    .description("Tasks of the reactive templates that wait for a thread")
                    .register(registry);
        }
    }

    private static void bind(MeterRegistry registry, NatsConnectionFactory connection) {
        Gauge.builder("nats.client.connected", connection, NatsConnectionMeters::connected)
                .description("1 while connected, otherwise 0")
                .tag("connection", connection.getName())
                .register(registry);
        counter(
                registry,
                connection,
                "nats.client.in.messages",
                "messages",
                "Messages received",
                Statistics::getInMsgs);
        counter(registry, connection, "nats.client.out.messages", "messages", "Messages sent", Statistics::getOutMsgs);
        counter(registry, connection, "nats.client.in.bytes", "bytes", "Bytes received", Statistics::getInBytes);
        counter(registry, connection, "nats.client.out.bytes", "bytes", "Bytes sent", Statistics::getOutBytes);
        counter(
                registry,
                connection,
                "nats.client.reconnects",
                "reconnects",
                "Number of reconnects",
                Statistics::getReconnects);
        counter(
                registry,
                connection,
                "nats.client.dropped",
                "messages",
                "Messages that were dropped because a subscription was too slow",
                Statistics::getDroppedCount);
        waiting(
                registry,
                connection,
                "reads",
                each -> BucketBudget.of(each).reads().waiting());
        waiting(
                registry,
                connection,
                "listings",
                each -> BucketBudget.of(each).starts().waiting()
                        + BucketBudget.of(each).windows().waiting());
        waiting(
                registry,
                connection,
                "consumers",
                each -> BucketBudget.of(each).consumers().waiting());
        waiting(
                registry,
                connection,
                "pulls",
                each -> ConnectionBudget.of(each).pulls.waiting()
                        + ConnectionBudget.of(each).reads.waiting());
        if (connection instanceof DefaultNatsConnectionFactory own) {
            publishes(
                    registry,
                    own,
                    "duplicates",
                    "Publishes that a stream has dropped for their id at the first attempt",
                    PublishCounts::duplicates);
            publishes(registry, own, "repeats", "Publishes to streams that were sent again", PublishCounts::repeats);
            publishes(registry, own, "failures", "Publishes that no stream has acknowledged", PublishCounts::failures);
            Gauge.builder(
                            "nats.client.consumers.failed",
                            own.reactiveConsumers(),
                            all -> all.failures().size())
                    .description("Reactive consumers that have failed, and have not been subscribed to again")
                    .tag("connection", own.getName())
                    .register(registry);
        }
    }

    private static void waiting(
            MeterRegistry registry, NatsConnectionFactory connection, String limit, ToIntFunction<Connection> count) {
        Gauge.builder("nats.client.waiting", connection, factory -> {
                    Connection present = factory.getConnectionIfPresent();
                    return present == null || present.getStatus() != Status.CONNECTED ? 0 : count.applyAsInt(present);
                })
                .description("Requests that wait for their turn")
                .tags("connection", connection.getName(), "limit", limit)
                .register(registry);
    }

    private static void publishes(
            MeterRegistry registry,
            DefaultNatsConnectionFactory connection,
            String name,
            String description,
            ToLongFunction<PublishCounts> value) {
        FunctionCounter.builder("nats.client.publish." + name, connection.publishCounts(), value::applyAsLong)
                .baseUnit("messages")
                .description(description)
                .tag("connection", connection.getName())
                .register(registry);
    }

    private static double connected(NatsConnectionFactory connection) {
        if (connection.isUnused()) {
            return Double.NaN;
        }
        Connection present = connection.getConnectionIfPresent();
        return present != null && present.getStatus() == Status.CONNECTED ? 1 : 0;
    }

    private static void counter(
            MeterRegistry registry,
            NatsConnectionFactory connection,
            String name,
            String unit,
            String description,
            ToLongFunction<Statistics> value) {
        FunctionCounter.builder(name, connection, factory -> read(factory, value))
                .baseUnit(unit)
                .description(description)
                .tag("connection", connection.getName())
                .register(registry);
    }

    private static double read(NatsConnectionFactory connection, ToLongFunction<Statistics> value) {
        Connection present = connection.getConnectionIfPresent();
        return present == null ? 0 : value.applyAsLong(present.getStatistics());
    }
}
