package dev.natsbroker.autoconfigure.health;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.autoconfigure.endpoint.NatsEndpoint;
import dev.natsbroker.autoconfigure.metrics.NatsMetricsAutoConfiguration;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnections;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@Tag("full")
@ExtendWith(OutputCaptureExtension.class)
class WaitingListenerTest {
    private static NatsBroker broker;

    private final AtomicBoolean isDown = new AtomicBoolean(true);
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(NatsAutoConfiguration.class, NatsMetricsAutoConfiguration.class))
            .withPropertyValues(ClientFixture.properties(broker))
            .withPropertyValues("nats.jetstream.streams.ORDERS.subjects=orders")
            .withBean(SimpleMeterRegistry.class)
            .withBean(Billing.class, () -> new Billing(isDown));

    record Billing(AtomicBoolean isDown) {
        @JetStreamListener(id = "billing", stream = "ORDERS", consumer = "billing")
        void on(String order) {
            if (isDown.get()) {
                throw new IllegalStateException(new ConnectException("nats://ann:secret@bank is down"));
            }
        }
    }

    @BeforeAll
    static void startBroker(@TempDir Path store) {
        broker = NatsBroker.start(ClientFixture.options()
                .jetStream(js -> js.enabled(true).storeDirectory(store))
                .build());
    }

    @AfterAll
    static void stopBroker() throws InterruptedException {
        broker.stop();
        broker.awaitStopped(LIMIT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"listener", "listeners.billing"})
    void shouldShowSinceWhenAndWhyItWaitsAndStayUp(String level, CapturedOutput log) {
        String property =
                "nats.jetstream." + level + ".pause-on=java.net.SocketTimeoutException,java.net.SocketException";
        application.withPropertyValues(property).run(context -> {
            // given
            var listeners = context.getBean(NatsListenerEndpointRegistry.class);
            var endpoint = new NatsEndpoint(context.getBean(NatsConnections.class), listeners);
            var indicator =
                    new NatsHealthIndicator(context.getBean(NatsConnectionFactory.class), listeners::getContainers);
            Instant before = Instant.now();

            // when
            context.getBean(JetStreamOperations.class).publish("orders", "tea");
            await().until(() -> endpoint.nats().jetStream().get("billing").failed() >= 2);

            // then
            Map<String, Map<String, String>> waiting = endpoint.nats().waiting();
            assertThat(waiting).containsOnlyKeys("billing").allSatisfy((id, wait) -> {
                assertThat(wait).containsEntry("exception", "java.net.ConnectException");
                assertThat(wait.get("message")).contains("is down").doesNotContain("secret");
                assertThat(Instant.parse(wait.get("since"))).isBetween(before, Instant.now());
            });
            Health health = indicator.health();
            assertThat(health.getStatus()).isEqualTo(Status.UP);
            assertThat(health.getDetails()).containsEntry("waiting", waiting);
            TimeGauge gauge = context.getBean(MeterRegistry.class)
                    .get("nats.listener.waiting")
                    .tags("listener", "billing", "exception", "java.net.ConnectException")
                    .timeGauge();
            assertThat(gauge.value()).isPositive();

            // when
            isDown.set(false);

            // then
            await().until(() -> endpoint.nats().waiting().isEmpty());
            assertThat(gauge.value()).isZero();
            assertThat(indicator.health().getDetails()).doesNotContainKey("waiting");
            assertThat(log).doesNotContain("already registered");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"listener", "listeners.billing"})
    void shouldNotStartWithAClassThatIsNoException(String level) {
        application
                .withPropertyValues("nats.jetstream." + level + ".pause-on=java.lang.String")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("java.lang.String, which is not an exception"));
    }

    @Test
    void shouldNotStartWithAnUnknownClass() {
        application
                .withPropertyValues("nats.jetstream.listener.pause-on=java.net.ConectException")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("java.net.ConectException"));
    }
}
