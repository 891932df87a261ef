package dev.natsbroker.autoconfigure.client;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.autoconfigure.endpoint.NatsEndpoint;
import dev.natsbroker.autoconfigure.endpoint.NatsEndpointAutoConfiguration;
import dev.natsbroker.autoconfigure.health.NatsHealthContributorAutoConfiguration;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.spring.ReservedPort;
import dev.natsbroker.spring.event.NatsConnectionEvent;
import io.nats.client.Connection;
import io.nats.client.ConnectionListener.Events;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.event.EventListener;

/** {@code nats://user:password@host} is shown as {@code nats://host}, wherever it is shown. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("full")
class UrlPasswordTest {
    private static final String SECRET = "s3cret";

    @AutoClose
    private final ReservedPort port = new ReservedPort();

    private final Logger logger = (Logger) LoggerFactory.getLogger("dev.natsbroker");

    @BeforeEach
    void logMore() {
        logger.setLevel(Level.DEBUG);
    }

    @AfterEach
    void logAsBefore() {
        logger.setLevel(null);
    }

    static class Witness {
        final Queue<NatsConnectionEvent> events = new ConcurrentLinkedQueue<>();

        @EventListener
        void on(NatsConnectionEvent event) {
            events.add(event);
        }

        boolean hasSeen(Events type) {
            return events.stream().anyMatch(event -> event.getType() == type);
        }
    }

    @Test
    void shouldShowNoPasswordWhileConnectionsComeAndGo(CapturedOutput output, @TempDir Path store) throws Exception {
        NatsBroker broker = ClientFixture.start(port.number(), store);
        ClientFixture.contextRunner(
                        broker, NatsHealthContributorAutoConfiguration.class, NatsEndpointAutoConfiguration.class)
                .withBean(Witness.class, Witness::new)
                .withPropertyValues(
                        "nats.servers=nats://alice:" + SECRET + "@127.0.0.1:" + broker.port(),
                        "nats.reconnect.delay=20ms",
                        "nats.reconnect.jitter=0",
                        "management.endpoints.web.exposure.include=nats")
                .run(context -> {
                    // given a connection that was lost and found
                    Witness witness = context.getBean(Witness.class);
                    Connection connection = context.getBean(Connection.class);
                    assertThat(connection.getConnectedUrl()).contains(SECRET);
                    ClientFixture.stop(broker);
                    await().until(() -> output.getAll().contains("Connection refused"));
                    NatsBroker next = ClientFixture.start(broker.port(), store);
                    await().until(() -> witness.hasSeen(Events.RECONNECTED));

                    // then
                    assertThat(Objects.requireNonNull(context.getBean(HealthIndicator.class)
                                            .health())
                                    .getDetails()
                                    .toString())
                            .contains("127.0.0.1")
                            .doesNotContain(SECRET);
                    assertThat(context.getBean(NatsEndpoint.class).nats().toString())
                            .contains("127.0.0.1")
                            .doesNotContain(SECRET);
                    assertThat(witness.events)
                            .allSatisfy(event -> assertThat(event + " " + event.getServerUrl())
                                    .doesNotContain(SECRET));
                    ClientFixture.stop(next);
                });
        assertThat(output.getAll()).contains("reconnected").doesNotContain(SECRET);
    }

    @Test
    void shouldShowNoPasswordWhenTheStartFails(CapturedOutput output, @TempDir Path store) throws Exception {
        NatsBroker broker = ClientFixture.start(port.number(), store);
        ClientFixture.stop(broker);
        for (String url : new String[] {
            "nats://alice:" + SECRET + "@127.0.0.1:" + broker.port(),
            "nats://alice:" + SECRET + "@" + ClientFixture.UNKNOWN_HOST,
            "nats://alice:" + SECRET + "#@127.0.0.1:" + broker.port(),
            "alice:" + SECRET + " @127.0.0.1:" + broker.port()
        }) {
            for (String mode : new String[] {"fail-fast", "wait"}) {
                ClientFixture.contextRunner(broker)
                        .withPropertyValues("nats.servers=" + url, "nats.startup=" + mode, "nats.startup-timeout=300ms")
                        .run(context -> {
                            assertThat(context).hasFailed();
                            StringWriter trace = new StringWriter();
                            Objects.requireNonNull(context.getStartupFailure())
                                    .printStackTrace(new PrintWriter(trace, true));
                            assertThat(trace.toString()).as(url).doesNotContain(SECRET);
                        });
            }
        }
        assertThat(output.getAll()).doesNotContain(SECRET);
    }
}
