package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.message;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.next;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.spring.Wait;
import dev.natsbroker.test.EmbeddedNats;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.channel.QueueChannel;

/** An application that ends while it works. */
@EmbeddedNats
@Tag("full")
class ShutdownTest {
    private static final int MESSAGES = 500;

    @SpringBootConfiguration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        final CountDownLatch some = new CountDownLatch(100);

        @Bean
        Function<String, String> relay() {
            return text -> {
                some.countDown();
                return text;
            };
        }
    }

    private static ConfigurableApplicationContext start(NatsBroker broker, boolean async) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .initializers(new Wait.Timeouts())
                .properties(
                        "spring.cloud.stream.nats.default.consumer.ack-wait=1h",
                        "nats.servers=" + broker.clientUri(),
                        "spring.cloud.stream.nats.binder.stream.storage=memory",
                        "spring.cloud.stream.bindings.relay-in-0.destination=in-" + async,
                        "spring.cloud.stream.bindings.relay-in-0.group=relay",
                        "spring.cloud.stream.bindings.relay-in-0.consumer.concurrency=4",
                        "spring.cloud.stream.bindings.relay-out-0.destination=out-" + async,
                        "spring.cloud.stream.nats.bindings.relay-out-0.producer.async=" + async,
                        "logging.level.root=warn")
                .run();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLoseNothing(boolean async, NatsBroker broker) throws Exception {
        try (BinderFixture others = new BinderFixture(broker)) {
            // given
            QueueChannel results = others.receive("out-" + async, "results");
            ConfigurableApplicationContext first = start(broker, async);
            DirectChannel output = others.send("in-" + async);
            for (int i = 0; i < MESSAGES; i++) {
                output.send(message(Integer.toString(i)));
            }
            first.getBean(Application.class).some.await(LIMIT.toSeconds(), TimeUnit.SECONDS);

            // when
            first.close();
            ConfigurableApplicationContext second = start(broker, async);

            // then
            Set<String> received = new HashSet<>();
            while (received.size() < MESSAGES) {
                received.add(next(results));
            }
            assertThat(received).hasSize(MESSAGES);
            second.close();
        }
    }
}
