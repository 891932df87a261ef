package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.client.NatsOptionsCustomizer;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.test.EmbeddedNats;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** An application that starts before its server. */
@EmbeddedNats
@Tag("full")
class LateServerTest {
    @SpringBootConfiguration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        final BlockingQueue<String> received = new LinkedBlockingQueue<>();
        final AtomicBoolean serverIsThere = new AtomicBoolean();

        @Bean
        Consumer<String> receive() {
            return received::add;
        }

        @Bean
        NatsOptionsCustomizer away() {
            return (connection, options) -> {
                if (!serverIsThere.get()) {
                    throw new IllegalStateException("The server is away");
                }
            };
        }
    }

    @Test
    void shouldBindAsSoonAsTheFrameworkTriesAgain(NatsBroker broker) throws Exception {
        // given
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "nats.servers=" + broker.clientUri(),
                        "nats.connect-timeout=" + LIMIT,
                        "nats.startup-timeout=50ms",
                        "nats.reconnect.delay=50ms",
                        "spring.cloud.stream.binding-retry-interval=1",
                        "spring.cloud.stream.nats.binder.stream.storage=memory",
                        "spring.cloud.stream.bindings.receive-in-0.destination=late",
                        "spring.cloud.stream.bindings.receive-in-0.group=group",
                        "logging.level.root=off")
                .run()) {
            Application application = context.getBean(Application.class);

            // when
            application.serverIsThere.set(true);

            // then
            try (BinderFixture other = new BinderFixture(broker)) {
                other.send("late").send(BinderFixture.message("hello"));
            }
            assertThat(application.received.poll(LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .isEqualTo("hello");
        }
    }
}
