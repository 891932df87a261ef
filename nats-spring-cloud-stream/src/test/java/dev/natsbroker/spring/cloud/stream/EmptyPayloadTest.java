package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.test.EmbeddedNats;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.messaging.Message;
import org.springframework.messaging.converter.AbstractMessageConverter;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.util.MimeType;

/** A format that writes a value of defaults as no bytes, as Protobuf does. */
@EmbeddedNats
@DirtiesContext
@SpringBootTest(
        properties = {
            "nats.startup=wait",
            "nats.connect-timeout=60s",
            "nats.startup-timeout=60s",
            "nats.jetstream.provision-timeout=60s",
            "nats.jetstream.publish-timeout=60s",
            "nats.jetstream.streams.STOCK.subjects=stock",
            "spring.cloud.function.definition=count",
            "spring.cloud.stream.bindings.count-in-0.destination=stock",
            "spring.cloud.stream.bindings.count-in-0.group=shelf",
            "spring.cloud.stream.bindings.count-in-0.content-type=application/x-compact"
        })
@Tag("full")
class EmptyPayloadTest {
    private static final Queue<Stock> SEEN = new ConcurrentLinkedQueue<>();

    record Stock(int count) {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        @Bean
        Consumer<Stock> count() {
            return SEEN::add;
        }

        @Bean
        MessageConverter compact() {
            return new AbstractMessageConverter(new MimeType("application", "x-compact")) {
                @Override
                protected boolean supports(Class<?> type) {
                    return type == Stock.class;
                }

                @Override
                protected Object convertFromInternal(Message<?> message, Class<?> type, @Nullable Object hint) {
                    return new Stock(((byte[]) message.getPayload()).length);
                }
            };
        }
    }

    @Test
    void shouldReachTheConverter(@Autowired JetStreamOperations jetStream) {
        jetStream.publish("stock", new byte[0]);
        jetStream.publish("stock", new byte[2]);

        await().untilAsserted(() -> assertThat(SEEN).containsExactly(new Stock(0), new Stock(2)));
    }
}
