package dev.natsbroker.autoconfigure.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.NatsTemplate;
import dev.natsbroker.spring.observation.DefaultProcessObservationConvention;
import dev.natsbroker.spring.observation.DefaultSendObservationConvention;
import dev.natsbroker.spring.observation.NatsObservation;
import dev.natsbroker.spring.observation.ProcessContext;
import dev.natsbroker.spring.observation.ProcessObservationConvention;
import dev.natsbroker.spring.observation.SendContext;
import dev.natsbroker.spring.observation.SendObservationConvention;
import dev.natsbroker.spring.observation.SendObservations;
import io.micrometer.common.KeyValue;
import io.micrometer.common.KeyValues;
import io.micrometer.context.ContextSnapshotFactory;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.observation.GlobalObservationConvention;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationFilter;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationPredicate;
import io.micrometer.observation.ObservationRegistry;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.export.simple.SimpleMetricsExportAutoConfiguration;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Runs each application with Micrometer's own registry and with the starter's, and expects the same of both. */
@Tag("full")
class NatsObservationAutoConfigurationTest {
    private static final String TRACE_PARENT = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-00";

    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

    /** Only listeners move the clock, and one runs at a time, so that all durations are exact. */
    static class Listeners {
        final List<String> seen = new CopyOnWriteArrayList<>();
        final List<Boolean> wasTimed = new CopyOnWriteArrayList<>();
        final CompletableFuture<Boolean> published = new CompletableFuture<>();
        private final ObservationRegistry registry;
        private final MockClock clock;

        Listeners(ObservationRegistry registry, MockClock clock) {
            this.registry = registry;
            this.clock = clock;
        }

        @JetStreamListener(id = "each", stream = "TIMED", consumer = "each", autoStartup = "false")
        void each(Message message) {
            see(message);
            clock.add(Duration.ofMillis(3));
        }

        @JetStreamListener(
                id = "batch",
                stream = "TIMED",
                consumer = "batch",
                batch = true,
                autoStartup = "false",
                batchSize = "3",
                batchWait = "1m")
        void batch(List<Message> messages) {
            see(messages.get(0));
            clock.add(Duration.ofMillis(50));
        }

        @Subscribe(id = "core", value = "core.*")
        void core(Message message) {
            published.join();
            see(message);
            clock.add(Duration.ofMillis(7));
            Observation current = Objects.requireNonNullElse(registry.getCurrentObservation(), Observation.NOOP);
            switch (message.getSubject()) {
                case "core.fails" -> throw new IllegalStateException("expected");
                case "core.tags" ->
                    current.lowCardinalityKeyValue("tenant", "7")
                            .lowCardinalityKeyValue("nats.listener", "overruled")
                            .event(Observation.Event.of("checked"));
                case "core.nests" ->
                    CompletableFuture.runAsync(ContextSnapshotFactory.builder()
                                    .build()
                                    .captureAll()
                                    .wrap(this::nest))
                            .join();
                default -> {}
            }
        }

        private void nest() {
            Observation child = Observation.createNotStarted("child", registry);
            child.observe(() -> seen.add("child of "
                    + Objects.requireNonNull(child.getContext().getParentObservation())
                            .getContextView()
                            .getAllKeyValues()));
        }

        private void see(Message message) {
            Observation current = registry.getCurrentObservation();
            wasTimed.add(current != null && current.getClass().getSimpleName().equals("TimedObservation"));
            Headers headers = message.getHeaders();
            seen.add(message.getSubject() + " " + (headers == null ? null : headers.get("traceparent")));
        }
    }

    /** Adds the context of a trace that is not sampled, as a tracer does. */
    static class Tracing implements ObservationHandler<SendContext> {
        @Override
        public boolean supportsContext(Observation.Context context) {
            return context instanceof SendContext;
        }

        @Override
        public void onStart(SendContext context) {
            context.getSetter().set(context.getCarrier(), "traceparent", TRACE_PARENT);
        }
    }

    static class BySubject extends DefaultProcessObservationConvention {
        @Override
        public KeyValues getLowCardinalityKeyValues(ProcessContext context) {
            return KeyValues.of("subject", context.getSubject());
        }
    }

    static class GlobalBySubject extends BySubject implements GlobalObservationConvention<ProcessContext> {}

    static class SendsBySubject extends DefaultSendObservationConvention {
        @Override
        public KeyValues getLowCardinalityKeyValues(SendContext context) {
            return KeyValues.of("subject", context.getSubject());
        }
    }

    private static Arguments with(
            String name, boolean isTimed, String expected, UnaryOperator<ApplicationContextRunner> setUp) {
        return argumentSet(name, isTimed, expected, setUp, (Consumer<ApplicationContext>) context -> {});
    }

    private static Arguments later(String name, boolean isTimed, String expected, Consumer<ApplicationContext> change) {
        return argumentSet(name, isTimed, expected, UnaryOperator.identity(), change);
    }

    private static Observation.Context tagSubject(Observation.Context context) {
        return context instanceof SendContext send
                ? send.addLowCardinalityKeyValue(KeyValue.of("subject", send.getSubject()))
                : context;
    }

    static Stream<Arguments> applications() {
        return Stream.of(
                with("defaults", true, "error=IllegalStateException", UnaryOperator.identity()),
                with(
                        "properties",
                        true,
                        "region=eu",
                        runner -> runner.withPropertyValues(
                                "management.observations.key-values.region=eu",
                                "management.metrics.observations.include-active-long-task-timer=true",
                                "management.metrics.distribution.slo.nats=5ms,20ms",
                                "management.metrics.distribution.percentiles.nats.process=0.5")),
                with(
                        "meter filter",
                        true,
                        "name='renamed.nats.publish'",
                        runner -> runner.withBean(MeterFilter.class, () -> new MeterFilter() {
                            @Override
                            public Meter.Id map(Meter.Id id) {
                                return id.withName("renamed." + id.getName());
                            }
                        })),
                with(
                        "convention for sends",
                        true,
                        "subject=timed.7",
                        runner -> runner.withBean(SendObservationConvention.class, SendsBySubject::new)),
                with(
                        "convention for listeners",
                        false,
                        "subject=core.tags",
                        runner -> runner.withBean(ProcessObservationConvention.class, BySubject::new)),
                with("handler", false, TRACE_PARENT, runner -> runner.withBean(Tracing.class)),
                with(
                        "filter",
                        false,
                        "subject=timed.7",
                        runner -> runner.withBean(
                                ObservationFilter.class, () -> NatsObservationAutoConfigurationTest::tagSubject)),
                with(
                        "predicate",
                        false,
                        "nats.publish",
                        runner -> runner.withBean(
                                ObservationPredicate.class,
                                () -> (name, context) -> !(context instanceof SendContext send
                                        && send.getSubject().equals("core.tags")))),
                with(
                        "own registry",
                        false,
                        "nats.publish",
                        runner -> runner.withBean("own", ObservationRegistry.class, ObservationRegistry::create)),
                later(
                        "late handler",
                        false,
                        TRACE_PARENT,
                        context -> configOf(context).observationHandler(new Tracing())),
                later(
                        "second handler of meters",
                        false,
                        "nats.publish",
                        context -> configOf(context)
                                .observationHandler(
                                        DefaultMeterObservationHandler.builder(context.getBean(MeterRegistry.class))
                                                .build())),
                later(
                        "late global convention",
                        false,
                        "subject=core.tags",
                        context -> configOf(context).observationConvention(new GlobalBySubject())),
                later("late meter filter, and removed meters", true, "late=yes", context -> {
                    context.getBean(MeterRegistry.class).clear();
                    context.getBean(MeterRegistry.class).config().commonTags(Tags.of("late", "yes"));
                }));
    }

    private static ObservationRegistry.ObservationConfig configOf(ApplicationContext context) {
        return context.getBean(ObservationRegistry.class).observationConfig();
    }

    @ParameterizedTest
    @MethodSource("applications")
    void shouldRecordWhatMicrometerRecords(
            boolean isTimed,
            String expected,
            UnaryOperator<ApplicationContextRunner> setUp,
            Consumer<ApplicationContext> change) {
        Outcome reference = run(setUp.apply(application()), change);

        Outcome outcome = run(setUp.apply(withStarter()), change);

        assertThat(outcome.lines()).isEqualTo(reference.lines()).anyMatch(line -> line.contains(expected));
        assertThat(outcome.wasTimed()).containsOnly(isTimed);
        assertThat(reference.wasTimed()).containsOnly(false);
    }

    @Test
    void shouldNotObservePublishesThatThePropertiesSwitchOff() {
        Outcome outcome = run(
                withStarter().withPropertyValues("management.observations.enable.nats.publish=false"), context -> {});

        assertThat(outcome.lines())
                .noneMatch(line -> line.contains("nats.publish"))
                .anyMatch(line -> line.contains("nats.request"))
                .anyMatch(line -> line.contains("nats.process"));
    }

    @Test
    void shouldTimeAMessageThatIsSentInsideAnotherObservation() {
        withStarter().run(context -> {
            ObservationRegistry registry = context.getBean(ObservationRegistry.class);
            Observation parent = Observation.createNotStarted("checkout", registry);

            Observation timed = parent.observe(
                    () -> new SendObservations(registry, null, "default").timed(NatsObservation.PUBLISH, "a", null));

            assertThat(Objects.requireNonNull(timed).getContext().getParentObservation())
                    .isSameAs(parent);
        });
    }

    @Test
    void shouldRunTheCallbackOfATimedRequestInTheCallersObservation() {
        withStarter().run(context -> {
            ObservationRegistry registry = context.getBean(ObservationRegistry.class);
            Connection connection = context.getBean(Connection.class);
            Subscription requests = connection.subscribe("asked");
            Observation parent = Observation.createNotStarted("checkout", registry);

            CompletableFuture<Boolean> isInParent = parent.observe(() -> context.getBean(NatsTemplate.class)
                    .requestAsync("asked", "", String.class)
                    .thenApply(reply -> parent.equals(registry.getCurrentObservation())));
            connection.publish(requests.nextMessage(Wait.LIMIT).getReplyTo(), null);

            assertThat(isInParent).succeedsWithin(Wait.LIMIT).isEqualTo(true);
            assertThat(context.getBean(MeterRegistry.class)
                            .get("nats.request")
                            .timer()
                            .count())
                    .isOne();
        });
    }

    @ParameterizedTest
    @CsvSource({"4.1.3, false", "4.2.0, true", "4.10.0, true", ", false"})
    void shouldKeepMicrometersRegistryOnAnOlderOrUnknownSpringBoot(@Nullable String version, boolean isReplaced) {
        assertThat(NatsObservationAutoConfiguration.isSupported(version)).isEqualTo(isReplaced);
    }

    private static ApplicationContextRunner application() {
        return NATS.contextRunner(
                        ObservationAutoConfiguration.class,
                        MetricsAutoConfiguration.class,
                        SimpleMetricsExportAutoConfiguration.class)
                .withBean(MockClock.class)
                .withBean(Listeners.class)
                .withPropertyValues(
                        "nats.jetstream.streams.TIMED.subjects=timed.*", "nats.jetstream.streams.TIMED.storage=memory");
    }

    private static ApplicationContextRunner withStarter() {
        return application().withConfiguration(AutoConfigurations.of(NatsObservationAutoConfiguration.class));
    }

    private record Outcome(List<String> lines, List<Boolean> wasTimed) {}

    private static Outcome run(ApplicationContextRunner runner, Consumer<ApplicationContext> change) {
        Outcome outcome = new Outcome(new ArrayList<>(), new ArrayList<>());
        runner.run(context -> {
            JetStreamTemplate jetStream = context.getBean(JetStreamTemplate.class);
            jetStream.publishAsync("timed.first", "a").join();
            change.accept(context);
            send(context);
            listen(context);
            Listeners listeners = context.getBean(Listeners.class);
            outcome.lines().addAll(listeners.seen);
            outcome.wasTimed().addAll(listeners.wasTimed);
            context.getBean(MeterRegistry.class).getMeters().stream()
                    .map(meter -> meter.getId() + " " + meter.measure())
                    .sorted()
                    .forEach(outcome.lines()::add);
            jetStream.execute(connection -> connection.jetStreamManagement().deleteStream("TIMED"));
        });
        return outcome;
    }

    private static void send(ApplicationContext context) {
        JetStreamTemplate jetStream = context.getBean(JetStreamTemplate.class);
        jetStream.publishAsync("timed.second", "a").join();
        Observation.createNotStarted("checkout", context.getBean(ObservationRegistry.class))
                .observe(() -> jetStream.to("timed.{id}", 7).payload("a").publish());
        assertThatRuntimeException()
                .isThrownBy(() -> jetStream
                        .to("timed.8")
                        .expectedLastSequence(99)
                        .publishAsync()
                        .join());
        assertThatRuntimeException()
                .isThrownBy(() -> context.getBean(NatsTemplate.class).request("nobody", "a", String.class));
    }

    private static void listen(ApplicationContext context) {
        NatsListenerEndpointRegistry containers = context.getBean(NatsListenerEndpointRegistry.class);
        Listeners listeners = context.getBean(Listeners.class);
        for (String id : List.of("each", "batch")) {
            int expected = listeners.seen.size() + (id.equals("each") ? 3 : 1);
            containers.start(id);
            Wait.await().until(() -> listeners.seen.size() == expected);
            containers.stop(id);
        }
        int expected = listeners.seen.size() + 5;
        for (String subject : List.of("core.works", "core.fails", "core.tags", "core.nests")) {
            context.getBean(NatsTemplate.class).publish(subject, "a");
        }
        listeners.published.complete(true);
        Wait.await().until(() -> listeners.seen.size() == expected);
        containers.stop("core");
    }
}
