package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.Wait;
import dev.natsbroker.test.EmbeddedNats;
import io.nats.client.Connection;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.cloud.stream.function.StreamBridge;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.util.MimeType;

@EmbeddedNats
@DirtiesContext
@ContextConfiguration(initializers = Wait.Timeouts.class)
@SpringBootTest(
        properties = {
            "nats.startup=wait",
            "nats.jetstream.streams.TEXTS.subjects=texts.>",
            "spring.cloud.function.definition=echo;name;raw;archive",
            "spring.cloud.stream.default.group=test",
            "spring.cloud.stream.default.consumer.max-attempts=1",
            "spring.cloud.stream.bindings.echo-in-0.destination=texts.echo",
            "spring.cloud.stream.bindings.echo-out-0.destination=texts.out",
            "spring.cloud.stream.bindings.name-in-0.destination=texts.name",
            "spring.cloud.stream.bindings.name-out-0.destination=texts.out",
            "spring.cloud.stream.bindings.raw-in-0.destination=texts.raw",
            "spring.cloud.stream.bindings.raw-out-0.destination=texts.out",
            "spring.cloud.stream.bindings.archive-in-0.destination=texts.batch",
            "spring.cloud.stream.bindings.archive-in-0.consumer.batch-mode=true",
            "spring.cloud.stream.nats.bindings.archive-in-0.consumer.batch-size=3",
            "spring.cloud.stream.nats.bindings.archive-in-0.consumer.batch-wait=30s",
            "spring.cloud.stream.nats.default.consumer.dead-letter-subject=texts.dead.{subject}"
        })
@Tag("full")
class CharsetsTest {
    private static final String TEXT = "Köln";
    private static final String JSON = "{\"name\":\"Köln\"}";
    private static final Queue<String> ARCHIVED = new ConcurrentLinkedQueue<>();

    record Town(String name) {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        @Bean
        Function<String, String> echo() {
            return text -> text;
        }

        @Bean
        Function<Town, String> name() {
            return Town::name;
        }

        @Bean
        Function<byte[], byte[]> raw() {
            return bytes -> bytes;
        }

        @Bean
        Consumer<List<String>> archive() {
            return ARCHIVED::addAll;
        }
    }

    private final Connection connection;

    @Autowired
    CharsetsTest(Connection connection) {
        this.connection = connection;
    }

    private void publish(String subject, String contentType, byte[] payload) {
        connection.publish(subject, new Headers().put("Content-Type", contentType), payload);
    }

    private io.nats.client.Message next(Runnable action) throws InterruptedException {
        Subscription all = connection.subscribe("texts.>");
        try {
            action.run();
            while (true) {
                io.nats.client.Message message = Objects.requireNonNull(all.nextMessage(LIMIT));
                if (message.getSubject().matches("texts\\.(out|dead).*")) {
                    return message;
                }
            }
        } finally {
            all.unsubscribe();
        }
    }

    @Test
    void shouldLeaveBytesAlone() throws Exception {
        byte[] bytes = TEXT.getBytes(ISO_8859_1);

        assertThat(next(() -> publish("texts.raw", "text/plain;charset=latin1", bytes))
                        .getData())
                .isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"text/plain", "application/json", "application/xml"})
    void shouldReadTextInItsCharset(String type) throws Exception {
        assertThat(next(() -> publish("texts.echo", type + ";charset=latin1", TEXT.getBytes(ISO_8859_1)))
                        .getData())
                .asString(UTF_8)
                .isEqualTo(TEXT);
    }

    @Test
    void shouldReadJsonInItsCharset() throws Exception {
        assertThat(next(() -> publish("texts.name", "application/json;charset=latin1", JSON.getBytes(ISO_8859_1)))
                        .getData())
                .asString(UTF_8)
                .isEqualTo(TEXT);
    }

    @Test
    void shouldDeadLetterAnUnknownCharset() throws Exception {
        assertThat(next(() -> publish("texts.echo", "text/plain;charset=klingon", TEXT.getBytes(UTF_8)))
                        .getSubject())
                .isEqualTo("texts.dead.texts.echo");
    }

    @Test
    void shouldReadEachTextOfABatchInItsOwnCharset() {
        publish("texts.batch", "text/plain;charset=latin1", TEXT.getBytes(ISO_8859_1));
        publish("texts.batch", "text/plain", TEXT.getBytes(UTF_8));
        publish("texts.batch", "text/plain;charset=UTF-16", TEXT.getBytes(UTF_16));

        await().until(() -> ARCHIVED.size() == 3);
        assertThat(ARCHIVED).containsOnly(TEXT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"text/plain", "application/json"})
    void shouldWriteTextInTheNamedCharset(String type, @Autowired StreamBridge bridge) throws Exception {
        io.nats.client.Message sent =
                next(() -> bridge.send("texts.out", (Object) TEXT, MimeType.valueOf(type + ";charset=ISO-8859-1")));

        assertThat(sent.getHeaders().getFirst("Content-Type")).isEqualTo(type + ";charset=ISO-8859-1");
        assertThat(sent.getData()).isEqualTo(TEXT.getBytes(ISO_8859_1));
    }

    @Test
    void shouldWriteJsonInTheNamedCharset(@Autowired StreamBridge bridge) throws Exception {
        MimeType latin = MimeType.valueOf("application/json;charset=ISO-8859-1");

        io.nats.client.Message sent = next(() -> bridge.send("texts.out", new Town(TEXT), latin));

        assertThat(sent.getHeaders().getFirst("Content-Type")).isEqualTo(latin.toString());
        assertThat(sent.getData()).isEqualTo(JSON.getBytes(ISO_8859_1));
    }
}
