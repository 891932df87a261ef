package dev.natsbroker.autoconfigure.metrics;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.autoconfigure.client.NatsCacheAutoConfiguration;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.config.CoreListenerEndpoint;
import dev.natsbroker.spring.config.JetStreamListenerEndpoint;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.NatsTemplate;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.export.simple.SimpleMetricsExportAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.context.ApplicationContext;

@Tag("full")
class NatsMetricsAutoConfigurationTest {
    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

    private final ApplicationContextRunner contextRunner = NATS.contextRunner(
            MetricsAutoConfiguration.class,
            CompositeMeterRegistryAutoConfiguration.class,
            SimpleMetricsExportAutoConfiguration.class,
            NatsMetricsAutoConfiguration.class);

    private static double count(ApplicationContext context, String meter, String... tags) {
        return context.getBean(MeterRegistry.class)
                .get(meter)
                .tags(tags)
                .functionCounter()
                .count();
    }

    private static double gauge(ApplicationContext context, String meter, String... tags) {
        return context.getBean(MeterRegistry.class)
                .get(meter)
                .tags(tags)
                .gauge()
                .value();
    }

    static class Billing {
        @JetStreamListener(stream = "BILLS", consumer = "billing")
        void bill(String order) {}
    }

    @Test
    void shouldHaveTheMetersOfTheShippedAlerts() {
        contextRunner
                .withBean(Billing.class)
                .run(context ->
                        ShippedQueries.assertMetricsExist("nats_listener_", context.getBean(MeterRegistry.class)));
    }

    @Test
    void shouldCountTheHitsAndMissesOfCachesWheneverTheyAreCreated() {
        contextRunner
                .withConfiguration(AutoConfigurations.of(NatsCacheAutoConfiguration.class))
                .withPropertyValues(
                        "nats.cache.enabled=true",
                        "spring.application.name=shop",
                        "nats.cache.value-types.declared=java.lang.String")
                .run(context -> {
                    for (String name : List.of("declared", "later")) {
                        Cache cache = Objects.requireNonNull(
                                context.getBean(CacheManager.class).getCache(name));

                        for (int i = 0; i < 3; i++) {
                            cache.get("key", () -> "value");
                        }

                        assertThat(count(context, "cache.gets", "cache", name, "result", "hit"))
                                .isEqualTo(2);
                        assertThat(count(context, "cache.gets", "name", name, "result", "miss"))
                                .isEqualTo(1);
                        assertThat(count(context, "cache.puts", "cache", name, "cache.manager", "cacheManager"))
                                .isEqualTo(1);
                    }
                });
    }

    @Test
    void shouldCountDuplicateRepeatedAndFailedPublishes() {
        contextRunner
                .withPropertyValues(
                        "nats.jetstream.streams.COUNTED.subjects=counted",
                        "nats.connections.billing.servers=" + NATS.broker().clientUri())
                .run(context -> {
                    JetStreamTemplate template = context.getBean("jetStreamTemplate", JetStreamTemplate.class);

                    for (int i = 0; i < 4; i++) {
                        template.to("counted").messageId("same").publish();
                    }
                    assertThatThrownBy(() -> template.publish("no.stream", "x")).isInstanceOf(JetStreamException.class);

                    assertThat(List.of("duplicates", "repeats", "failures"))
                            .allMatch(
                                    name -> count(context, "nats.client.publish." + name, "connection", "billing") == 0)
                            .map(name -> count(context, "nats.client.publish." + name, "connection", "default"))
                            .containsExactly(3.0, 2.0, 1.0);
                });
    }

    @Test
    void shouldMeasureConnections() {
        contextRunner
                .withPropertyValues(
                        "nats.connections.billing.servers=" + ClientFixture.NO_SERVER,
                        "nats.connections.billing.startup=background")
                .run(context -> {
                    double before = count(context, "nats.client.out.messages", "connection", "default");
                    context.getBean(NatsTemplate.class).publish("somewhere", "12345");

                    assertThat(gauge(context, "nats.client.connected", "connection", "default"))
                            .isEqualTo(1);
                    await().untilAsserted(() -> assertThat(
                                    count(context, "nats.client.out.messages", "connection", "default"))
                            .isEqualTo(before + 1));
                    assertThat(count(context, "nats.client.out.bytes", "connection", "default"))
                            .isGreaterThan(5);
                    assertThat(count(context, "nats.client.in.bytes", "connection", "default"))
                            .isNotNegative();
                    assertThat(gauge(context, "nats.client.connected", "connection", "billing"))
                            .isZero();
                    assertThat(count(context, "nats.client.reconnects", "connection", "billing"))
                            .isZero();
                });
    }

    @Test
    void shouldMeasureListeners() {
        contextRunner.withBean(Listener.class, Listener::new).run(context -> {
            context.getBean(NatsTemplate.class).request("works", "", String.class);
            context.getBean(NatsTemplate.class).publish("fails", "");

            await().untilAsserted(() -> assertThat(count(context, "nats.listener.processed", "listener", "works"))
                    .isEqualTo(1));
            await().untilAsserted(() -> assertThat(count(context, "nats.listener.failed", "listener", "fails"))
                    .isEqualTo(1));
            assertThat(count(context, "nats.listener.received", "listener", "works", "kind", "core"))
                    .isEqualTo(1);
            assertThat(gauge(context, "nats.listener.in.flight", "listener", "works", "connection", "default"))
                    .isZero();
            assertThat(gauge(context, "nats.listener.lag", "listener", "works")).isZero();
            assertThat(count(context, "nats.listener.dropped", "listener", "works"))
                    .isZero();
        });
    }

    @Test
    void shouldMeasureListenersThatAreAddedLater() {
        contextRunner.run(context -> {
            NatsListenerEndpointRegistry registry = context.getBean(NatsListenerEndpointRegistry.class);
            NatsListenerContainerFactory factory = context.getBean(NatsListenerContainerFactory.class);
            registry.register(endpoint(), factory);
            context.getBean(NatsTemplate.class).request("late", "", String.class);
            await().untilAsserted(() -> assertThat(count(context, "nats.listener.processed", "listener", "late"))
                    .isEqualTo(1));

            // The next listener with this id begins at zero.
            registry.unregister("late");
            registry.register(endpoint(), factory);

            assertThat(count(context, "nats.listener.processed", "listener", "late"))
                    .isZero();
            context.getBean(NatsTemplate.class).request("late", "", String.class);
            await().untilAsserted(() -> assertThat(count(context, "nats.listener.processed", "listener", "late"))
                    .isEqualTo(1));
        });
    }

    @Test
    void shouldCountDeadLetters() {
        contextRunner
                .withBean(StreamListener.class, StreamListener::new)
                .withPropertyValues(
                        "nats.jetstream.streams.METERED.subjects=metered.>",
                        "nats.jetstream.streams.METERED.storage=memory",
                        "nats.jetstream.listener.retry.max-attempts=1")
                .run(context -> {
                    context.getBean(JetStreamTemplate.class).publish("metered.work.1", "fails");

                    await().untilAsserted(() -> assertThat(
                                    count(context, "nats.listener.dead.lettered", "listener", "metered"))
                            .isEqualTo(1));
                    assertThat(count(context, "nats.listener.acked", "listener", "metered"))
                            .isZero();

                    // The next listener with this id begins at zero.
                    NatsListenerEndpointRegistry registry = context.getBean(NatsListenerEndpointRegistry.class);
                    registry.unregister("metered");
                    JetStreamListenerEndpoint next = new JetStreamListenerEndpoint("metered", "METERED", "metered");
                    next.setSubjects(List.of("metered.work.*"));
                    next.setHandler((message, ack) -> {});
                    registry.register(next, context.getBean(NatsListenerContainerFactory.class));

                    assertThat(count(context, "nats.listener.dead.lettered", "listener", "metered"))
                            .isZero();
                    context.getBean(JetStreamTemplate.class).publish("metered.work.2", "succeeds");
                    await().untilAsserted(() -> assertThat(count(context, "nats.listener.acked", "listener", "metered"))
                            .isEqualTo(1));
                });
    }

    private static CoreListenerEndpoint endpoint() throws NoSuchMethodException {
        CoreListenerEndpoint endpoint = new CoreListenerEndpoint("late", List.of("late"));
        endpoint.setMethod(new Listener(), Listener.class.getDeclaredMethod("works"));
        return endpoint;
    }

    @Test
    void shouldNotNeedARegistryOrMicrometer() {
        NATS.contextRunner(NatsMetricsAutoConfiguration.class)
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(NatsConnectionMeters.class));
        NATS.contextRunner(NatsMetricsAutoConfiguration.class)
                .withClassLoader(new FilteredClassLoader(MeterRegistry.class))
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean("natsConnectionMeters"));
        contextRunner
                .withPropertyValues("nats.enabled=false")
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .hasSingleBean(SimpleMeterRegistry.class)
                        .doesNotHaveBean(NatsListenerMeters.class));
    }

    static final class StreamListener {
        @JetStreamListener(
                stream = "METERED",
                consumer = "metered",
                subjects = "metered.work.*",
                deadLetter = "metered.dead",
                id = "metered")
        void fails(String work) {
            throw new IllegalStateException(work);
        }
    }

    static final class Listener {
        @Subscribe(value = "works", id = "works")
        String works() {
            return "ok";
        }

        @Subscribe(value = "fails", id = "fails")
        void fails() {
            throw new IllegalStateException("no");
        }
    }

    @Test
    void shouldDescribeAllMeters() {
        contextRunner
                .withBean(Listener.class, Listener::new)
                .run(context -> assertThat(context.getBean(MeterRegistry.class).getMeters())
                        .extracting(Meter::getId)
                        .filteredOn(id -> id.getName().startsWith("nats."))
                        .hasSizeGreaterThan(10)
                        .allSatisfy(id ->
                                assertThat(id.getDescription()).as(id.getName()).isNotBlank()));
    }

    @Test
    void shouldMeasureListenersOfLazyApplications() {
        contextRunner
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .withBean(Listener.class, Listener::new)
                .run(context -> {
                    context.getBean(NatsTemplate.class).request("works", "", String.class);
                    await().untilAsserted(
                                    () -> assertThat(count(context, "nats.listener.processed", "listener", "works"))
                                            .isEqualTo(1));
                });
    }
}
