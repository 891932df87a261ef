package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.NatsAssertions;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.cloud.stream.binder.BinderHeaders;
import org.springframework.cloud.stream.config.BindersHealthIndicatorAutoConfiguration.BindersHealthContributor;
import org.springframework.cloud.stream.function.StreamBridge;
import org.springframework.context.annotation.Bean;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.ErrorMessage;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.util.MimeTypeUtils;
import reactor.core.publisher.Flux;

/** An application of functions, as users write it. */
@EmbeddedNats
@SpringBootTest(
        properties = {
            "spring.cloud.function.definition=tick;shout;print;batch;texts;flux;parts;fail",
            "spring.cloud.stream.nats.binder.stream.storage=memory",
            "spring.cloud.stream.default.group=app",
            "spring.cloud.stream.bindings.tick-out-0.destination=ticks",
            "spring.cloud.stream.bindings.tick-out-0.producer.poller.fixed-delay=50ms",
            "spring.cloud.stream.bindings.shout-in-0.destination=words.in",
            "spring.cloud.stream.bindings.shout-out-0.destination=words.out",
            "spring.cloud.stream.bindings.print-in-0.destination=words.out,ticks",
            "spring.cloud.stream.bindings.batch-in-0.destination=batches",
            "spring.cloud.stream.bindings.batch-in-0.consumer.batch-mode=true",
            "spring.cloud.stream.nats.bindings.batch-in-0.consumer.batch-size=5",
            "spring.cloud.stream.nats.bindings.batch-in-0.consumer.batch-wait=1h",
            "spring.cloud.stream.bindings.texts-in-0.destination=texts.plain",
            "spring.cloud.stream.bindings.texts-in-0.consumer.batch-mode=true",
            "spring.cloud.stream.nats.bindings.flux-in-0.consumer.ack-mode=auto",
            "spring.cloud.stream.bindings.flux-in-0.destination=flux.in",
            "spring.cloud.stream.bindings.flux-out-0.destination=flux.out",
            "spring.cloud.stream.bindings.parts-in-0.destination=partitions",
            "spring.cloud.stream.bindings.parts-in-0.consumer.partitioned=true",
            "spring.cloud.stream.bindings.parts-in-0.consumer.instance-index-list=0,2",
            "spring.cloud.stream.bindings.to-parts.destination=partitions",
            "spring.cloud.stream.bindings.to-parts.producer.partition-key-expression=headers['key']",
            "spring.cloud.stream.bindings.to-parts.producer.partition-count=3",
            "spring.cloud.stream.bindings.to-parts.producer.partition-selector-expression=#root",
            "spring.cloud.stream.bindings.fail-in-0.destination=failing",
            "spring.cloud.stream.bindings.fail-in-0.error-handler-definition=onError",
            "spring.cloud.stream.bindings.fail-in-0.consumer.max-attempts=2",
            "spring.cloud.stream.bindings.fail-in-0.consumer.back-off-initial-interval=10",
            "spring.cloud.stream.nats.default.consumer.auto-bind-dlq=true",
            "logging.level.root=warn"
        })
@ContextConfiguration(initializers = Wait.Timeouts.class)
@Tag("full")
class StreamApplicationTest {
    @Autowired
    private StreamBridge bridge;

    @Autowired
    private Application application;

    @Autowired
    private NatsAssertions nats;

    record Word(String text, int count) {}

    @SpringBootConfiguration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        final BlockingQueue<String> printed = new LinkedBlockingQueue<>();
        final BlockingQueue<Message<List<Word>>> batches = new LinkedBlockingQueue<>();
        final BlockingQueue<String> texts = new LinkedBlockingQueue<>();
        final BlockingQueue<String> parts = new LinkedBlockingQueue<>();
        final BlockingQueue<ErrorMessage> errors = new LinkedBlockingQueue<>();

        @Bean
        Supplier<String> tick() {
            return () -> "tick";
        }

        @Bean
        Function<Word, Word> shout() {
            return word -> new Word(word.text().toUpperCase(Locale.ROOT), word.count() + 1);
        }

        @Bean
        Consumer<String> print() {
            return printed::add;
        }

        @Bean
        Consumer<Message<List<Word>>> batch() {
            return batches::add;
        }

        @Bean
        Consumer<List<String>> texts() {
            return list -> list.forEach(texts::add);
        }

        @Bean
        Function<Flux<String>, Flux<String>> flux() {
            return texts -> texts.map(text -> text + "!");
        }

        @Bean
        Consumer<String> parts() {
            return parts::add;
        }

        @Bean
        Consumer<Word> fail() {
            return word -> {
                throw new IllegalStateException("never " + word.text());
            };
        }

        @Bean
        Consumer<ErrorMessage> onError() {
            return errors::add;
        }
    }

    @BeforeEach
    void forget() {
        nats.forgetPublished();
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T next = queue.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(next).isNotNull();
        return next;
    }

    @Test
    void shouldRunASupplier() {
        nats.published("ticks").awaitAtLeast(2, LIMIT).payloads().contains("tick");
    }

    @Test
    void shouldSendWhatAFunctionReturns() throws Exception {
        // when
        bridge.send("words.in", new Word("tea", 1));

        // then
        nats.published("words.out").awaitCount(1, LIMIT).payloads().containsExactly("{\"text\":\"TEA\",\"count\":2}");
        String printed = next(application.printed);
        while (printed.equals("tick")) {
            printed = next(application.printed);
        }
        assertThat(printed).isEqualTo("{\"text\":\"TEA\",\"count\":2}");
    }

    @Test
    void shouldGiveBatchesWithTheHeadersOfEachMessage() throws Exception {
        // when
        for (int i = 0; i < 5; i++) {
            bridge.send(
                    "batches",
                    MessageBuilder.withPayload(new Word("w", i))
                            .setHeader("number", i)
                            .build());
        }

        // then
        Message<List<Word>> batch = next(application.batches);
        assertThat(batch.getPayload()).extracting(Word::count).containsExactly(0, 1, 2, 3, 4);
        assertThat((List<?>) batch.getHeaders().get(BinderHeaders.BATCH_HEADERS))
                .map(headers -> ((Map<?, ?>) headers).get("number"))
                .isEqualTo(List.of(0, 1, 2, 3, 4));
    }

    @Test
    void shouldReadBatchesByTheirContentType() throws Exception {
        // when
        bridge.send("texts.plain", null, "plain text", MimeTypeUtils.TEXT_PLAIN);

        // then
        assertThat(next(application.texts)).isEqualTo("plain text");
    }

    @Test
    void shouldReadThePartitionsOfTheInstance() throws Exception {
        // when
        for (int i = 0; i < 3; i++) {
            bridge.send(
                    "to-parts",
                    MessageBuilder.withPayload("to " + i).setHeader("key", i).build());
        }

        // then
        nats.published("partitions.*")
                .awaitCount(3, LIMIT)
                .subjects()
                .containsExactly("partitions.0", "partitions.1", "partitions.2");
        assertThat(List.of(next(application.parts), next(application.parts))).containsExactlyInAnyOrder("to 0", "to 2");
        assertThat(application.parts).isEmpty();
    }

    @Test
    void shouldServeReactiveFunctions() {
        // when
        bridge.send("flux.in", "a");

        // then
        nats.published("flux.out").awaitCount(1, LIMIT).payloads().containsExactly("a!");
    }

    @Test
    void shouldLeaveFailuresToTheErrorHandlerOfTheBinding() throws Exception {
        // when
        bridge.send("failing", new Word("again", 1));

        // then
        ErrorMessage error = next(application.errors);
        assertThat(error.getPayload()).hasRootCauseMessage("never again");
        nats.deadLettered("dead.>").isEmpty();
        assertThat(application.errors).isEmpty();
    }

    @Test
    void shouldBeHealthyWhileTheConnectionIs(@Autowired BindersHealthContributor binders) {
        HealthIndicator health = (HealthIndicator) binders.getContributor("nats");

        assertThat(health).isNotNull();
        assertThat(health.health().getStatus()).isEqualTo(Status.UP);
    }

    @Test
    void shouldBeAmongTheListenersOfTheApplication(@Autowired NatsListenerEndpointRegistry registry) {
        assertThat(registry.getContainers())
                .extracting(NatsListenerContainer::getId)
                .containsExactlyInAnyOrder(
                        "shout-in-0",
                        "print-in-0",
                        "print-in-0#2",
                        "batch-in-0",
                        "texts-in-0",
                        "flux-in-0",
                        // Spring Cloud Stream does not name the binding of an instance-index-list
                        "partitions",
                        "partitions#2",
                        "fail-in-0");
    }

    @Test
    void shouldMakeDeadLettersByDefaultIfToldSo(@Autowired JetStreamOperations jetStream) {
        assertThat(jetStream.<List<String>>execute(
                        connection -> connection.jetStreamManagement().getStreamNames()))
                .contains("words_in", "dead_words_in_words_in-app");
    }
}
