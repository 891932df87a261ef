package dev.natsbroker.spring.websocket;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.test.NatsBrokerExtension;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ConfigurableApplicationContext;

/** An instance that hears the others, but that they do not hear. */
@Tag("full")
class DeniedPublishTest {

    @RegisterExtension
    static final NatsBrokerExtension nats =
            NatsBrokerExtension.builder().config("""
                    authorization { users: [{ user: chat, password: secret, permissions: { publish: { deny: "stomp.>" } } }] }
                    """).build();

    @Test
    void shouldBeDownAndSayWhatToPermit() {
        try (ConfigurableApplicationContext instance = new SpringApplicationBuilder(ChatApplication.class)
                .properties("spring.application.name=chat", "server.address=127.0.0.1", "server.port=0")
                .properties("spring.main.banner-mode=off", "server.shutdown=immediate", "nats.connect-timeout=" + LIMIT)
                .properties(
                        "nats.servers=" + nats.faults().server(1).clientUri(),
                        "nats.username=chat",
                        "nats.password=secret")
                .properties("nats.stomp.instance-timeout=1s")
                .run()) {
            HealthIndicator indicator = instance.getBean("natsStompHealthIndicator", HealthIndicator.class);

            await().untilAsserted(() -> {
                Health health = Objects.requireNonNull(indicator.health());
                assertThat(health.getStatus()).isEqualTo(Status.DOWN);
                assertThat(health.getDetails().get("problem"))
                        .asString()
                        .endsWith("permit its user to publish to stomp.chat.>");
            });
        }
    }
}
