package dev.natsbroker.autoconfigure.client;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.ManualScheduler;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsTimeoutException;
import io.nats.client.Subscription;
import io.nats.client.api.PublishAck;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The timeouts of publishes, on the clock of the application's own scheduler. */
@Tag("full")
class PublishTimeoutsTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private final ManualScheduler clock = new ManualScheduler();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            jetStreamTemplate      | provision=none                           |   5 |  120
            jetStreamTemplate      | publish-timeout=20s                      |  20 |   20
            jetStreamTemplate      | delivery-timeout=10m                     |   5 |  600
            jetStreamTemplate      | publish-timeout=20s delivery-timeout=10m |  20 |  600
            otherJetStreamTemplate | provision=none                           |   5 |  120
            otherJetStreamTemplate | publish-timeout=20s                      |  20 |   20
            otherJetStreamTemplate | publish-timeout=20s delivery-timeout=10m |  20 |  600
            """)
    void shouldWaitForAnAcknowledgementAsLongAsThePropertiesSay(
            String bean, String properties, int blockingSeconds, int asyncSeconds) throws Exception {
        Subscription silent = nats.client().subscribe("silent.*");
        nats.client().flush(LIMIT);
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(NatsAutoConfiguration.class))
                .withBean(ManualScheduler.class, () -> clock)
                .withPropertyValues(connection("nats."))
                .withPropertyValues(connection("nats.connections.other."))
                .withPropertyValues(("nats.jetstream." + properties.replace(" ", " nats.jetstream.")).split(" "))
                .run(context -> {
                    JetStreamOperations template = context.getBean(bean, JetStreamOperations.class);

                    CompletableFuture<PublishAck> blocking =
                            CompletableFuture.supplyAsync(() -> template.publish("silent.a", "x"), clock);
                    assertThat(silent.nextMessage(LIMIT)).isNotNull();
                    assertTimesOutAfter(blocking, blockingSeconds);
                    assertTimesOutAfter(template.publishAsync("silent.b", "x"), asyncSeconds);
                });
        silent.unsubscribe();
    }

    private static String[] connection(String prefix) {
        return new String[] {
            prefix + "servers=" + nats.url(),
            prefix + "startup=fail-fast",
            prefix + "connect-timeout=" + LIMIT,
            prefix + "startup-timeout=" + LIMIT
        };
    }

    private void assertTimesOutAfter(CompletableFuture<PublishAck> publish, int seconds) {
        clock.advance(Duration.ofSeconds(seconds - 1));
        assertThat(publish).isNotDone();
        clock.advance(Duration.ofSeconds(1));
        assertThatThrownBy(() -> publish.get(LIMIT.toSeconds(), TimeUnit.SECONDS))
                .hasCauseInstanceOf(NatsTimeoutException.class);
    }
}
