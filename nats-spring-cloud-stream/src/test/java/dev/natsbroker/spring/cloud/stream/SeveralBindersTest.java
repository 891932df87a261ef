package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static io.micrometer.observation.tck.TestObservationRegistryAssert.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.support.SendInterceptor;
import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.NatsAssertions;
import io.micrometer.observation.tck.TestObservationRegistry;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.cloud.stream.function.StreamBridge;
import org.springframework.context.annotation.Bean;
import org.springframework.test.context.ContextConfiguration;

/** Binders with an environment, and so a connection, of their own. */
@EmbeddedNats
@SpringBootTest(
        properties = {
            "nats.connection-name=application",
            "spring.cloud.stream.nats.binder.stream.storage=memory",
            "spring.cloud.stream.binders.east.type=nats",
            "spring.cloud.stream.binders.east.environment.nats.connection-name=east",
            "spring.cloud.stream.binders.west.type=nats",
            "spring.cloud.stream.binders.west.environment.nats.connection-name=west",
            "spring.cloud.stream.default-binder=east",
            "spring.cloud.stream.bindings.relay-in-0.destination=from.east",
            "spring.cloud.stream.bindings.relay-in-0.group=relay",
            "spring.cloud.stream.bindings.relay-out-0.destination=to.west",
            "spring.cloud.stream.bindings.relay-out-0.binder=west",
            "spring.cloud.stream.nats.bindings.core.producer.core=true",
            "spring.cloud.stream.nats.bindings.async.producer.async=true",
            "logging.level.root=warn"
        })
@ContextConfiguration(initializers = Wait.Timeouts.class)
@Tag("full")
class SeveralBindersTest {
    @SpringBootConfiguration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        @Bean
        TestObservationRegistry observations() {
            return TestObservationRegistry.create();
        }

        @Bean
        SendInterceptor origin() {
            return (subject, headers) -> headers.add("Origin", subject);
        }

        @Bean
        Function<String, String> relay() {
            return text -> text + "!";
        }
    }

    @Test
    void shouldPublishByTheConnectionOfTheBinder(@Autowired StreamBridge bridge, @Autowired NatsAssertions nats) {
        // when
        bridge.send("from.east", "hello");

        // then
        assertThat(nats.published("from.east").awaitAtLeast(1, LIMIT).messages())
                .allSatisfy(message -> assertThat(message.client()).isEqualTo("east"));
        await().untilAsserted(() -> nats.published("to.west").payloads().contains("hello!"));
        assertThat(nats.published("to.west").messages())
                .allSatisfy(message -> assertThat(message.client()).isEqualTo("west"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"stored", "async", "core"})
    void shouldRunTheApplicationsSendInterceptors(
            String output, @Autowired StreamBridge bridge, @Autowired NatsAssertions nats) {
        // when
        bridge.send(output, "hello");

        // then
        assertThat(nats.published(output)
                        .awaitCount(1, LIMIT)
                        .messages()
                        .getFirst()
                        .headers()
                        .get("Origin"))
                .containsExactly(output);
    }

    @Test
    void shouldBeObservedAsListenersAndTemplatesAre(
            @Autowired StreamBridge bridge, @Autowired TestObservationRegistry observations) {
        // when
        bridge.send("from.east", "observed");

        // then
        await().untilAsserted(() -> assertThat(observations)
                .hasObservationWithNameEqualTo("nats.publish")
                .that()
                .hasBeenStopped());
        await().untilAsserted(() -> assertThat(observations)
                .hasObservationWithNameEqualTo("nats.process")
                .that()
                .hasLowCardinalityKeyValue("nats.listener", "relay-in-0")
                .hasBeenStopped());
    }
}
