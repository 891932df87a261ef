package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.starter.ListenerClassTest.ByKey;
import dev.natsbroker.test.EmbeddedNats;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;

/** A listener class on a stream and a consumer with three replicas. */
@EmbeddedOnly
@SpringBootTest(
        properties = {
            "spring.main.banner-mode=off",
            "nats.jetstream.streams.CLASSES.subjects=classes.>",
            "nats.jetstream.streams.CLASSES.replicas=3"
        })
@EmbeddedNats(servers = 3)
@ContextConfiguration(initializers = Wait.Timeouts.class)
@DirtiesContext
@Tag("full")
class ListenerClassInClusterTest {

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(ByKey.class)
    static class Application {}

    @Test
    void shouldKeepTheOrderOfAKeyAcrossMethodsAndRetries(
            @Autowired ByKey listener,
            @Autowired JetStreamOperations jetStream,
            @Autowired NatsListenerEndpointRegistry registry) {
        // given
        for (String event : List.of("slow.created", "slow.paid", "fast.created", "fast.paid")) {
            jetStream.to("classes.key." + event).messageId(event).publish();
        }

        // when
        registry.start("by-key");
        await().until(() -> listener.calls.contains("fast paid"));
        listener.mayCreateSlow.countDown();

        // then: a change of leaders may repeat a call
        await().untilAsserted(() -> assertThat(listener.calls.stream().distinct())
                .containsExactly("fast created", "fast paid", "slow created", "slow paid"));
    }
}
