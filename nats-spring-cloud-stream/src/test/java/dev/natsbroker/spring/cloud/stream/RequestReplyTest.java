package dev.natsbroker.spring.cloud.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.JetStreamStore;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.cloud.stream.binder.BinderHeaders;
import org.springframework.context.annotation.Bean;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.test.context.ContextConfiguration;

/** An application on core NATS whose functions reply to callers. */
@EmbeddedNats(jetStream = JetStreamStore.NONE)
@SpringBootTest(
        properties = {
            "spring.cloud.stream.nats.default.consumer.core=true",
            "spring.cloud.stream.nats.default.producer.core=true",
            "spring.cloud.stream.bindings.quote-in-0.destination=quotes.*",
            "logging.level.root=warn"
        })
@ContextConfiguration(initializers = Wait.Timeouts.class)
@Tag("full")
class RequestReplyTest {
    @SpringBootConfiguration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        @Bean
        Function<Message<String>, Message<String>> quote() {
            return query -> MessageBuilder.withPayload(query.getPayload() + " for 1 €")
                    .setHeader(
                            BinderHeaders.TARGET_DESTINATION, query.getHeaders().get(NatsHeaders.REPLY_TO))
                    .build();
        }
    }

    @Test
    void shouldReplyToTheCaller(@Autowired NatsOperations nats) {
        assertThat(nats.request("quotes.tea", "tea", String.class)).isEqualTo("tea for 1 €");
    }
}
