package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.Wait;
import dev.natsbroker.test.EmbeddedNats;
import io.nats.client.Connection;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.cloud.stream.binder.BinderHeaders;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.test.context.ContextConfiguration;
import reactor.core.publisher.Flux;

/** A sender chooses neither the function that gets its message, nor where the result goes. */
@EmbeddedNats
@SpringBootTest(
        classes = ControlHeadersTest.Application.class,
        properties = {
            "spring.cloud.function.definition=copy;flux;divert;functionRouter;batch",
            "spring.cloud.function.routing-expression=headers['nats_subject'] == 'in.trusted'"
                    + " ? headers['nats_message'].headers.getFirst('spring.cloud.function.definition') : 'open'",
            "spring.cloud.stream.nats.binder.stream.storage=memory",
            "spring.cloud.stream.nats.default.consumer.core=true",
            "spring.cloud.stream.nats.default.producer.core=true",
            "spring.cloud.stream.bindings.copy-in-0.destination=in.copy",
            "spring.cloud.stream.bindings.copy-out-0.destination=out.copy",
            "spring.cloud.stream.nats.bindings.flux-in-0.consumer.ack-mode=auto",
            "spring.cloud.stream.bindings.flux-in-0.destination=in.flux",
            "spring.cloud.stream.bindings.flux-out-0.destination=out.flux",
            "spring.cloud.stream.bindings.divert-in-0.destination=in.divert",
            "spring.cloud.stream.bindings.functionRouter-in-0.destination=in.routed,in.trusted",
            "spring.cloud.stream.bindings.batch-in-0.destination=batches",
            "spring.cloud.stream.bindings.batch-in-0.group=app",
            "spring.cloud.stream.bindings.batch-in-0.consumer.batch-mode=true",
            "spring.cloud.stream.nats.bindings.batch-in-0.consumer.core=false",
            "logging.level.root=warn"
        })
@ContextConfiguration(initializers = Wait.Timeouts.class)
@Tag("full")
class ControlHeadersTest {
    private static final String SEND_TO = "spring.cloud.stream.sendto.destination";

    /** Spring Cloud Function makes headers of its members; only the prefix that it gives them keeps them harmless. */
    private static final String EVENT = """
            {"specversion":"1.0","id":"1","source":"/shop","type":"order","%s":"%s","data":{"n":1}}""";

    @Autowired
    private Application application;

    @Autowired
    private Connection connection;

    private Subscription results;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        final BlockingQueue<String> called = new LinkedBlockingQueue<>();
        final BlockingQueue<Message<List<String>>> batches = new LinkedBlockingQueue<>();

        @Bean
        Function<Message<String>, Message<String>> copy() {
            return message -> MessageBuilder.fromMessage(message).build();
        }

        @Bean
        Function<Flux<Message<String>>, Flux<Message<String>>> flux() {
            return messages -> messages;
        }

        @Bean
        Function<String, Message<String>> divert() {
            return text -> MessageBuilder.withPayload(text)
                    .setHeader(SEND_TO, "out.diverted")
                    .build();
        }

        @Bean
        Consumer<String> open() {
            return text -> called.add("open");
        }

        @Bean
        Consumer<String> internal() {
            return text -> called.add("internal");
        }

        @Bean
        Consumer<Message<List<String>>> batch() {
            return batches::add;
        }
    }

    @BeforeEach
    void subscribe() {
        results = connection.subscribe("out.>");
    }

    @AfterEach
    void unsubscribe() {
        results.unsubscribe();
    }

    private void send(String subject, Headers headers, String payload) {
        connection.publish(subject, headers, payload.getBytes(StandardCharsets.UTF_8));
    }

    private static Headers ofEvent() {
        return new Headers().put("Content-Type", "application/cloudevents+json");
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T next = queue.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(next).isNotNull();
        return next;
    }

    @ParameterizedTest
    @ValueSource(strings = {SEND_TO, "scst_targetDestination", "nats_replyTo", "expected-content-type", "Nats-Rollup"})
    void shouldSendResultsAsTheBindingSays(String name) throws Exception {
        for (String function : List.of("copy", "flux")) {
            send("in." + function, new Headers().put(name, "out.forged"), "text");
            send("in." + function, ofEvent(), EVENT.formatted(name, "out.forged"));

            for (int i = 0; i < 2; i++) {
                io.nats.client.Message result = results.nextMessage(LIMIT);
                assertThat(result.getSubject()).isEqualTo("out." + function);
                assertThat(result.getReplyTo()).isNull();
                assertThat(result.getHeaders().keySet()).doesNotContain(name);
            }
        }
    }

    @Test
    void shouldLetTheFunctionChooseTheDestinationForThisHopOnly() throws Exception {
        send("in.divert", new Headers(), "text");

        io.nats.client.Message result = results.nextMessage(LIMIT);
        assertThat(result.getSubject()).isEqualTo("out.diverted");
        assertThat(result.getHeaders().keySet()).doesNotContain(SEND_TO);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spring.cloud.function.definition",
                "Spring.Cloud.Function.Definition",
                "spring.cloud.function.routing-expression",
                "SPRING.CLOUD.FUNCTION.ROUTING-EXPRESSION"
            })
    void shouldRouteAsTheApplicationSays(String name) throws Exception {
        String value = name.length() == "spring.cloud.function.definition".length() ? "internal" : "'internal'";

        send("in.routed", new Headers().put(name, value), "text");
        send("in.routed", ofEvent(), EVENT.formatted(name, value));

        assertThat(List.of(next(application.called), next(application.called))).containsOnly("open");
    }

    @Test
    void shouldRouteByTheSendersHeaderIfTheApplicationAsksForIt() throws Exception {
        send("in.trusted", new Headers().put("spring.cloud.function.definition", "internal"), "text");

        assertThat(next(application.called)).isEqualTo("internal");
    }

    @Test
    void shouldLeaveControlHeadersOutOfBatches() throws Exception {
        send(
                "batches",
                new Headers().put(SEND_TO, "forged").put("nats_ack", "forged").put("Tenant", "a"),
                "text");

        List<?> each = next(application.batches).getHeaders().get(BinderHeaders.BATCH_HEADERS, List.class);

        Map<?, ?> headers = (Map<?, ?>) each.get(0);
        assertThat(headers.get("Tenant")).isEqualTo("a");
        assertThat(headers.containsValue("forged")).isFalse();
    }
}
