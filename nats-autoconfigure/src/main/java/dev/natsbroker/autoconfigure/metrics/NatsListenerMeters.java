package dev.natsbroker.autoconfigure.metrics;

import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.listener.ListenerSnapshot;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.listener.jetstream.JetStreamListenerState;
import dev.natsbroker.spring.listener.jetstream.queue.ListenerWait;
import dev.natsbroker.spring.listener.jetstream.run.StreamListenerContainer;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.search.Search;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import org.springframework.beans.factory.SmartInitializingSingleton;

/** Meters for each listener, including listeners that are added later, with its id as the tag {@code listener}. */
final class NatsListenerMeters implements SmartInitializingSingleton {
    private static final String WAITING = "nats.listener.waiting";

    private final NatsListenerEndpointRegistry listeners;
    private final MeterRegistry registry;

    NatsListenerMeters(NatsListenerEndpointRegistry listeners, MeterRegistry registry) {
        this.listeners = listeners;
        this.registry = registry;
    }

    @Override
    public void afterSingletonsInstantiated() {
        listeners.onRemoval(this::unbind);
        listeners.onRegistration(this::bind);
    }

    private static Tags tagsOf(NatsListenerContainer listener) {
        return Tags.of(
                "listener", listener.getId(), "kind", listener.getKind(), "connection", listener.getConnectionName());
    }

    /** An application can make up ids without end. */
    private void unbind(NatsListenerContainer listener) {
        Search.in(registry)
                .name(name -> name.startsWith("nats.listener."))
                .tags(tagsOf(listener))
                .meters()
                .forEach(registry::remove);
    }

    private void bind(NatsListenerContainer listener) {
        Tags tags = tagsOf(listener);
        count(
                listener,
                "nats.listener.received",
                "Messages that the listener has received",
                tags,
                ListenerSnapshot::received);
        count(
                listener,
                "nats.listener.processed",
                "Messages whose handler has succeeded",
                tags,
                ListenerSnapshot::processed);
        count(listener, "nats.listener.failed", "Messages whose handler has failed", tags, ListenerSnapshot::failed);
        count(
                listener,
                "nats.listener.dropped",
                "Messages that were dropped because the listener was too slow",
                tags,
                ListenerSnapshot::dropped);
        gauge(listener, "nats.listener.in.flight", "Messages that are being handled", tags, ListenerSnapshot::inFlight);
        gauge(listener, "nats.listener.lag", "Messages pending for the listener", tags, NatsListenerMeters::lag);
        if (listener instanceof StreamListenerContainer jetStream) {
            bindJetStream(jetStream, tags);
        }
    }

    private void bindJetStream(StreamListenerContainer listener, Tags tags) {
        removeOfPredecessor("nats.listener.lag.age", tags);
        TimeGauge.builder(
                        "nats.listener.lag.age",
                        listener,
                        TimeUnit.MILLISECONDS,
                        each -> lagAge(measured(each).getSnapshot()))
                .description("Age of the oldest message pending for the listener")
                .tags(tags)
                .register(registry);
        removeOfPredecessor("nats.listener.missed", tags);
        Gauge.builder("nats.listener.missed", listener, each -> missed(measured(each)))
                .baseUnit("messages")
                .description("Messages that the listener's consumer has lost to a limit, or has given up")
                .tags(tags)
                .register(registry);
        removeOfPredecessor(WAITING, tags);
        bindWait(listener, tags, "none");
        Set<Class<?>> bound = ConcurrentHashMap.newKeySet(); // a registry warns of a repeated registration
        listener.onWait(exception -> {
            if (bound.add(exception)) {
                bindWait(listener, tags, exception.getName());
            }
        });
        removeOfPredecessor("nats.listener.kept", tags);
        Gauge.builder("nats.listener.kept", listener, StreamListenerContainer::countKept)
                .baseUnit("messages")
                .description("Messages that stay unacknowledged after their attempts on this instance")
                .tags(tags)
                .register(registry);
        countOfStream(listener, "nats.listener.acked", "Messages acknowledged", tags, JetStreamListenerState::acked);
        countOfStream(
                listener,
                "nats.listener.nacked",
                "Messages negatively acknowledged for redelivery",
                tags,
                JetStreamListenerState::nacked);
        countOfStream(
                listener,
                "nats.listener.dead.lettered",
                "Messages that became dead letters",
                tags,
                JetStreamListenerState::deadLettered);
        countOfStream(
                listener,
                "nats.listener.misplaced",
                "Messages that were in the wrong partition",
                tags,
                JetStreamListenerState::misplaced);
    }

    /** The gauge for an exception exists from the first wait for it. */
    private void bindWait(StreamListenerContainer listener, Tags tags, String exception) {
        TimeGauge.builder(WAITING, listener, TimeUnit.MILLISECONDS, each -> waited(each, exception))
                .description("Time for which the listener has been waiting for the end of an outage")
                .tags(tags.and("exception", exception))
                .register(registry);
    }

    private static double waited(StreamListenerContainer listener, String exception) {
        ListenerWait wait = listener.getWait();
        return wait != null && wait.cause().getClass().getName().equals(exception)
                ? (double) wait.outage().duration().toMillis()
                : 0;
    }

    private void countOfStream(
            StreamListenerContainer listener,
            String name,
            String description,
            Tags tags,
            ToLongFunction<JetStreamListenerState> value) {
        removeOfPredecessor(name, tags);
        FunctionCounter.builder(
                        name, listener, each -> value.applyAsLong(measured(each).getJetStreamState()))
                .baseUnit("messages")
                .description(description)
                .tags(tags)
                .register(registry);
    }

    /** The first meter of a scrape has all listeners measure their lag, so that the scrape waits for the server only once. */
    private <T extends NatsListenerContainer> T measured(T listener) {
        if (listener instanceof StreamListenerContainer jetStream && jetStream.measureLag()) {
            listeners.measureLag();
        }
        return listener;
    }

    private static double lag(ListenerSnapshot snapshot) {
        Long lag = snapshot.lag();
        return lag == null ? Double.NaN : lag.doubleValue();
    }

    private static double missed(StreamListenerContainer listener) {
        Map<String, Long> missed = listener.askMissed().get();
        return missed == null
                ? Double.NaN
                : missed.values().stream().mapToDouble(Long::doubleValue).sum();
    }

    private static double lagAge(ListenerSnapshot snapshot) {
        Duration age = snapshot.lagAge();
        return age == null ? Double.NaN : (double) age.toMillis();
    }

    private void count(
            NatsListenerContainer listener,
            String name,
            String description,
            Tags tags,
            ToLongFunction<ListenerSnapshot> value) {
        removeOfPredecessor(name, tags);
        FunctionCounter.builder(
                        name, listener, each -> value.applyAsLong(measured(each).getSnapshot()))
                .baseUnit("messages")
                .description(description)
                .tags(tags)
                .register(registry);
    }

    private void gauge(
            NatsListenerContainer listener,
            String name,
            String description,
            Tags tags,
            ToDoubleFunction<ListenerSnapshot> value) {
        removeOfPredecessor(name, tags);
        Gauge.builder(name, listener, each -> value.applyAsDouble(measured(each).getSnapshot()))
                .baseUnit("messages")
                .description(description)
                .tags(tags)
                .register(registry);
    }

    /** A registry keeps an existing meter, so it would otherwise continue to report a listener that was replaced by one with the same id. */
    private void removeOfPredecessor(String name, Tags tags) {
        Search.in(registry).name(name).tags(tags).meters().forEach(registry::remove);
    }
}
