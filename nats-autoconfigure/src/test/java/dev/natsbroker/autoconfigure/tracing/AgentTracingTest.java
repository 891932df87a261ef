package dev.natsbroker.autoconfigure.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.observation.NatsObservation;
import dev.natsbroker.spring.observation.ProcessContext;
import dev.natsbroker.spring.observation.SendObservations;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.mock.env.MockEnvironment;

@Tag("full")
class AgentTracingTest {
    private static final String PARENT = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    @Test
    void shouldCarryTheTraceThroughAListenerWithoutASpanOfItsOwn() {
        // given
        ObservationRegistry registry = ObservationRegistry.create();
        registry.observationConfig()
                .observationHandler(new AgentTracingHandler(W3CTraceContextPropagator.getInstance()));
        NatsMessage received = new NatsMessage("orders", null, new Headers().put("traceparent", PARENT), new byte[0]);
        Headers sent = new Headers();

        // when
        Observation.createNotStarted(
                        "nats.process", () -> new ProcessContext("default", "billing", "orders", received), registry)
                .observe(() -> new SendObservations(registry, null, "default")
                        .of(NatsObservation.PUBLISH, "invoices", null, sent)
                        .observe(() -> {}));

        // then
        assertThat(sent.getFirst("traceparent")).isEqualTo(PARENT);
        assertThat(Span.current().getSpanContext().isValid()).isFalse();
    }

    @Test
    void shouldSendARowOfTheOutboxInItsStoredTrace() {
        String traceId = new AgentTracingHandler(W3CTraceContextPropagator.getInstance())
                .within(
                        new Headers().put("traceparent", PARENT),
                        () -> Span.current().getSpanContext().getTraceId());

        assertThat(PARENT).contains(traceId);
        assertThat(Span.current().getSpanContext().isValid()).isFalse();
    }

    @Test
    void shouldLeaveTheSpansToMicrometerWithoutTheAgent() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(NatsAgentTracingAutoConfiguration.class))
                .run(context -> assertThat(context).doesNotHaveBean(AgentTracingHandler.class));
    }

    @ParameterizedTest
    @CsvSource({
        "otel.instrumentation.jdbc.enabled, true",
        "otel.instrumentation.nats.enabled, false",
        "otel.instrumentation.common.default-enabled, false",
        "otel.javaagent.enabled, false"
    })
    void shouldFollowTheSwitchesOfTheAgent(String switchedOff, boolean instrumentsNats) {
        MockEnvironment environment = new MockEnvironment().withProperty(switchedOff, "false");

        assertThat(NatsAgentTracingAutoConfiguration.OnAgent.instrumentsNats(environment))
                .isEqualTo(instrumentsNats);
    }
}
