package dev.natsbroker.autoconfigure.tracing;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsOperations;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingReceiverTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingSenderTracingObservationHandler;
import io.micrometer.tracing.otel.bridge.OtelBaggageManager;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelPropagator;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.micrometer.tracing.otel.propagation.BaggageTextMapPropagator;
import io.micrometer.tracing.propagation.Propagator;
import io.nats.client.Connection;
import io.nats.client.impl.Headers;
import io.opentelemetry.api.baggage.Baggage;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.context.propagation.TextMapPropagator;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ContextConsumer;

/** Traces and baggage with Micrometer's bridge to OpenTelemetry, whose remote baggage field is {@code user}. */
@Tag("full")
@SuppressWarnings("try")
class TracedMessagesTest {
    private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";
    private static final String TRACE_PARENT = "00-" + TRACE + "-b7ad6b7169203331-01";

    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

    private final OtelCurrentTraceContext current = new OtelCurrentTraceContext();
    private final OtelBaggageManager baggage = new OtelBaggageManager(current, List.of("user"), List.of());
    private final io.opentelemetry.api.trace.Tracer spans = SdkTracerProvider.builder()
            .addSpanProcessor(SimpleSpanProcessor.create(SpanExporter.composite()))
            .build()
            .get("test");
    private final Tracer tracer = new OtelTracer(spans, current, event -> {}, baggage);
    private final Propagator propagator = new OtelPropagator(
            ContextPropagators.create(TextMapPropagator.composite(
                    W3CTraceContextPropagator.getInstance(), new BaggageTextMapPropagator(List.of("user")))),
            spans);
    private final ObservationRegistry registry = ObservationRegistry.create();
    private final Listeners listeners = new Listeners(new CopyOnWriteArrayList<>());

    private record Call(String trace, @Nullable String user, List<String> links) {
        static Call current() {
            return new Call(
                    Span.current().getSpanContext().getTraceId(),
                    Baggage.current().getEntryValue("user"),
                    Span.current() instanceof ReadableSpan span
                            ? span.toSpanData().getLinks().stream()
                                    .map(link -> link.getSpanContext().getTraceId())
                                    .toList()
                            : List.of("no span"));
        }
    }

    record Listeners(List<Call> calls) {
        @JetStreamListener(stream = "ALL", subjects = "single", consumer = "single")
        void single(String text) {
            calls.add(Call.current());
        }

        @JetStreamListener(
                stream = "ALL",
                subjects = "batch",
                consumer = "batch",
                batch = true,
                batchSize = "2",
                batchWait = "1h")
        void batch(List<String> texts) {
            calls.add(Call.current());
        }

        @Subscribe("echo")
        String echo(String text) {
            return text;
        }

        Call next() {
            await().until(() -> !calls.isEmpty());
            return calls.removeFirst();
        }
    }

    private void run(ContextConsumer<AssertableApplicationContext> test) {
        registry.observationConfig()
                .observationHandler(new ObservationHandler.FirstMatchingCompositeObservationHandler(
                        new BatchTracingHandler(tracer, propagator),
                        new PropagatingReceiverTracingObservationHandler<>(tracer, propagator),
                        new PropagatingSenderTracingObservationHandler<>(tracer, propagator),
                        new DefaultTracingObservationHandler(tracer)));
        NATS.contextRunner()
                .withConfiguration(AutoConfigurations.of(NatsTracingAutoConfiguration.class))
                .withPropertyValues("nats.jetstream.streams.ALL.subjects=single,batch,other")
                .withBean(Tracer.class, () -> tracer)
                .withBean(Propagator.class, () -> propagator)
                .withBean(ObservationRegistry.class, () -> registry)
                .withBean(Listeners.class, () -> listeners)
                .run(context -> {
                    assertThat(context).hasSingleBean(BatchTracingHandler.class);
                    test.accept(context);
                });
    }

    /** Returns the id of the request's trace. */
    private String requestOf(String user, Runnable work) {
        return Objects.requireNonNull(Observation.createNotStarted("request", registry)
                .observe(() -> {
                    try (var _ = tracer.createBaggageInScope("user", user)) {
                        assertThat(Span.current().isRecording()).isTrue();
                        work.run();
                        return Span.current().getSpanContext().getTraceId();
                    }
                }));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ann", "50%2C + 1", "jürgen", "山田 😀"})
    void shouldCarryAnyBaggageToTheListener(String user) {
        run(context -> {
            String trace = requestOf(
                    user, () -> context.getBean(JetStreamOperations.class).publish("single", "a"));

            assertThat(listeners.next()).isEqualTo(new Call(trace, user, List.of()));
        });
    }

    @Test
    void shouldPublishBaggageWithALineBreak() {
        run(context -> {
            requestOf("a\r\nb", () -> context.getBean(JetStreamOperations.class).publish("single", "a"));

            assertThat(listeners.next().user()).isEqualTo("a%0D%0Ab");
        });
    }

    @Test
    void shouldReadTraceHeadersInAnyLetterCase() {
        run(context -> {
            context.getBean(Connection.class)
                    .publish(
                            "single",
                            new Headers().add("Traceparent", TRACE_PARENT).add("USER", "ann"),
                            new byte[0]);

            assertThat(listeners.next()).isEqualTo(new Call(TRACE, "ann", List.of()));
        });
    }

    @Test
    void shouldLinkABatchToItsMessagesAndGiveItNoBaggage() {
        run(context -> {
            JetStreamOperations jetStream = context.getBean(JetStreamOperations.class);
            String first = requestOf("ann", () -> jetStream.publish("batch", "a"));
            String second = requestOf("bob", () -> jetStream.publish("batch", "b"));

            Call call = listeners.next();

            assertThat(call.user()).isNull();
            assertThat(call.trace()).isNotIn(first, second);
            assertThat(call.links()).containsExactly(first, second);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRunACallbackInTheTraceOfItsCall(boolean isRequest) {
        run(context -> {
            Supplier<CompletableFuture<?>> call = isRequest
                    ? () -> context.getBean(NatsOperations.class).requestAsync("echo", "a", String.class)
                    : () -> context.getBean(JetStreamOperations.class).publishAsync("other", "a");
            List<CompletableFuture<String>> seen = new ArrayList<>();

            // Some of the calls may have ended before their stage is attached, but not all.
            String trace = requestOf("ann", () -> {
                for (int i = 0; i < 100; i++) {
                    seen.add(call.get()
                            .thenApply(result -> Span.current().getSpanContext().getTraceId()));
                }
            });

            assertThat(seen).extracting(CompletableFuture::join).containsOnly(trace);
        });
    }
}
