package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.Wait;
import dev.natsbroker.test.EmbeddedNats;
import io.nats.client.Connection;
import io.nats.client.impl.Headers;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;

@EmbeddedNats
@DirtiesContext
@ExtendWith(OutputCaptureExtension.class)
@ContextConfiguration(initializers = Wait.Timeouts.class)
@SpringBootTest(
        properties = {
            "nats.startup=wait",
            "nats.jetstream.streams.ARTICLES.subjects=articles.>",
            "spring.cloud.function.definition=ship",
            "spring.cloud.stream.default.group=test",
            "spring.cloud.stream.default.consumer.max-attempts=1",
            "spring.cloud.stream.bindings.ship-in-0.destination=articles.ship",
            "spring.cloud.stream.nats.default.consumer.dead-letter-subject=articles.dead.{subject}"
        })
@Tag("full")
class ForgedLogLinesTest {
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        @Bean
        Consumer<String> ship() {
            return article -> {
                throw new IllegalArgumentException("No article " + article);
            };
        }
    }

    @Test
    void shouldKeepWhatASenderWritesWithinALine(@Autowired Connection connection, CapturedOutput output) {
        // when
        connection.publish("articles.ship", new Headers().put("Note", "a\u001BEFORGED"), "\nFORGED".getBytes(UTF_8));

        // then
        await().untilAsserted(() -> assertThat(output).contains("LoggingHandler", "dead-lettered", "No article"));
        assertThat(output).doesNotContain("\nFORGED", "\u001BE");
    }
}
