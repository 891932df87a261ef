package dev.natsbroker.autoconfigure.metrics;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.spring.config.CoreListenerEndpoint;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.NatsTemplate;
import dev.natsbroker.spring.reactive.ReactiveJetStreamOperations;
import io.micrometer.core.instrument.MeterRegistry;
import io.nats.client.Connection;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.export.simple.SimpleMetricsExportAutoConfiguration;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Applications that make up names without end. */
@Tag("full")
class TagLimitsTest {
    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

    private static final String LISTENER = "nats.listener";
    private static final String TEMPLATE = "messaging.destination.template";

    private final ApplicationContextRunner contextRunner = NATS.contextRunner(
            MetricsAutoConfiguration.class,
            CompositeMeterRegistryAutoConfiguration.class,
            SimpleMetricsExportAutoConfiguration.class,
            ObservationAutoConfiguration.class,
            NatsObservationAutoConfiguration.class,
            NatsMetricsAutoConfiguration.class);

    private static Set<String> valuesOf(ApplicationContext context, String tag) {
        return context.getBean(MeterRegistry.class).getMeters().stream()
                .map(meter -> meter.getId().getTag(tag))
                .filter(Objects::nonNull)
                .filter(value -> !value.equals("none"))
                .collect(Collectors.toSet());
    }

    private static void register(ApplicationContext context, String id) throws NoSuchMethodException {
        CoreListenerEndpoint endpoint = new CoreListenerEndpoint(id, List.of(id));
        endpoint.setMethod(new Responder(), Responder.class.getDeclaredMethod("answer"));
        context.getBean(NatsListenerEndpointRegistry.class)
                .register(endpoint, context.getBean(NatsListenerContainerFactory.class));
    }

    private static void consumeOne(ApplicationContext context, ConsumerConfiguration.Builder config) throws Exception {
        String name = context.getBean(Connection.class)
                .jetStreamManagement()
                .createConsumer("NEWS", config.ackPolicy(AckPolicy.None).build())
                .getName();
        context.getBean(ReactiveJetStreamOperations.class)
                .consume("NEWS", name, String.class)
                .blockFirst(LIMIT);
    }

    @Test
    void shouldLimitTheNamesOfTemporaryConsumers() {
        contextRunner
                .withPropertyValues(
                        "nats.jetstream.streams.NEWS.subjects=news", "nats.jetstream.streams.NEWS.storage=memory")
                .run(context -> {
                    context.getBean(JetStreamTemplate.class).publish("news", "rain");

                    for (int i = 0; i < 120; i++) {
                        consumeOne(context, ConsumerConfiguration.builder().name("visitor" + i));
                    }
                    consumeOne(
                            context,
                            ConsumerConfiguration.builder().durable("expires").inactiveThreshold(LIMIT));
                    consumeOne(context, ConsumerConfiguration.builder().durable("billing"));

                    await().untilAsserted(() -> assertThat(valuesOf(context, LISTENER))
                            .hasSize(102)
                            .contains("visitor0", "visitor99", "other", "billing"));
                });
    }

    @Test
    void shouldLimitThePatternsOfSentMessages() {
        contextRunner.run(context -> {
            for (int i = 0; i < 1010; i++) {
                context.getBean(NatsTemplate.class).to("t" + i + ".{id}", 1).publish();
            }

            assertThat(valuesOf(context, TEMPLATE)).hasSize(1001).contains("t0.{id}", "t999.{id}", "other");
        });
    }

    @Test
    void shouldLimitWhatRemovedListenersLeave() {
        contextRunner.run(context -> {
            register(context, "stays");

            for (int i = 0; i < 1010; i++) {
                register(context, "session" + i);
                context.getBean(NatsTemplate.class).request("session" + i, "", String.class);
                context.getBean(NatsListenerEndpointRegistry.class).unregister("session" + i);
            }

            assertThat(valuesOf(context, "listener")).containsExactly("stays");
            assertThat(valuesOf(context, LISTENER)).hasSize(1001).contains("session0", "session999", "other");
            assertThat(valuesOf(context, TEMPLATE)).hasSize(1001);
        });
    }

    static final class Responder {
        String answer() {
            return "yes";
        }
    }
}
