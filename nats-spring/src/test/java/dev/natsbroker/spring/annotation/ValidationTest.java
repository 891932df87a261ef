package dev.natsbroker.spring.annotation;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.LogCapture;
import io.nats.client.Connection;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import jakarta.validation.Valid;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.Positive;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.DestinationVariable;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.validation.annotation.Validated;
import org.springframework.validation.beanvalidation.MethodValidationPostProcessor;
import org.springframework.validation.beanvalidation.OptionalValidatorFactoryBean;
import reactor.core.publisher.Mono;

/** Crosses the shapes of an argument with the kinds of listener. Each gets a message with the number -1, which is invalid, and one with 1. */
@SuppressWarnings("try")
class ValidationTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private static final Queue<Integer> HANDLED = new ConcurrentLinkedQueue<>();

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private final Connection connection = nats.connect();

    interface Strict {}

    record Scan(@Positive int grams) {}

    record Draft(@Positive(groups = Strict.class) int grams) {}

    @BeforeEach
    void clear() throws Exception {
        HANDLED.clear();
        for (String stream : connection.jetStreamManagement().getStreamNames()) {
            connection.jetStreamManagement().deleteStream(stream);
        }
        for (String name : List.of("scans", "dead")) {
            connection
                    .jetStreamManagement()
                    .addStream(StreamConfiguration.builder()
                            .name(name)
                            .subjects(name + ".>")
                            .storageType(StorageType.Memory)
                            .build());
        }
        connection
                .keyValueManagement()
                .create(KeyValueConfiguration.builder().name("scans").build());
    }

    private static void got(Iterable<Scan> scans) {
        scans.forEach(scan -> HANDLED.add(scan.grams()));
    }

    static class Plain {
        @Subscribe("asked.{grams}")
        @JetStreamListener(stream = "scans", consumer = "c", subjects = "scans.{grams}", deadLetter = "dead.letter")
        @KeyValueListener(bucket = "scans")
        String on(@Valid Scan scan) {
            got(List.of(scan));
            return "done";
        }
    }

    static class InMessage {
        @Subscribe("asked.{grams}")
        @JetStreamListener(stream = "scans", consumer = "c", subjects = "scans.{grams}", deadLetter = "dead.letter")
        @KeyValueListener(bucket = "scans")
        String on(@Valid Message<Scan> scan) {
            got(List.of(scan.getPayload()));
            return "done";
        }
    }

    static class InsideMessage {
        @Subscribe("asked.{grams}")
        @JetStreamListener(stream = "scans", consumer = "c", subjects = "scans.{grams}", deadLetter = "dead.letter")
        @KeyValueListener(bucket = "scans")
        String on(Message<@Valid Scan> scan) {
            got(List.of(scan.getPayload()));
            return "done";
        }
    }

    static class InOptional {
        @Subscribe("asked.{grams}")
        @JetStreamListener(stream = "scans", consumer = "c", subjects = "scans.{grams}", deadLetter = "dead.letter")
        @KeyValueListener(bucket = "scans")
        String on(@Valid Optional<Scan> scan) {
            got(scan.stream().toList());
            return "done";
        }
    }

    static class InMono {
        @Subscribe("asked.{grams}")
        @JetStreamListener(stream = "scans", consumer = "c", subjects = "scans.{grams}", deadLetter = "dead.letter")
        @KeyValueListener(bucket = "scans")
        String on(Mono<@Valid Scan> scan) {
            scan.map(List::of).subscribe(ValidationTest::got);
            return "done";
        }
    }

    static class InList {
        @Subscribe("asked.{grams}")
        @JetStreamListener(stream = "scans", consumer = "c", subjects = "scans.{grams}", deadLetter = "dead.letter")
        @KeyValueListener(bucket = "scans")
        String on(@Valid List<Scan> scans) {
            got(scans);
            return "done";
        }
    }

    static class InsideList {
        @Subscribe("asked.{grams}")
        @JetStreamListener(stream = "scans", consumer = "c", subjects = "scans.{grams}", deadLetter = "dead.letter")
        @KeyValueListener(bucket = "scans")
        String on(List<@Valid Scan> scans) {
            got(scans);
            return "done";
        }
    }

    static class InArray {
        @Subscribe("asked.{grams}")
        @JetStreamListener(stream = "scans", consumer = "c", subjects = "scans.{grams}", deadLetter = "dead.letter")
        @KeyValueListener(bucket = "scans")
        String on(@Valid Scan[] scans) {
            got(List.of(scans));
            return "done";
        }
    }

    static class InsideMap {
        @Subscribe("asked.{grams}")
        @JetStreamListener(stream = "scans", consumer = "c", subjects = "scans.{grams}", deadLetter = "dead.letter")
        @KeyValueListener(bucket = "scans")
        String on(Map<String, @Valid Scan> scans) {
            got(scans.values());
            return "done";
        }
    }

    static class InGroup {
        @Subscribe("asked.{grams}")
        @JetStreamListener(stream = "scans", consumer = "c", subjects = "scans.{grams}", deadLetter = "dead.letter")
        @KeyValueListener(bucket = "scans")
        String on(@Validated(Strict.class) Draft draft) {
            HANDLED.add(draft.grams());
            return "done";
        }
    }

    static class ConstrainedPayload {
        @Subscribe("asked.{grams}")
        @JetStreamListener(stream = "scans", consumer = "c", subjects = "scans.{grams}", deadLetter = "dead.letter")
        @KeyValueListener(bucket = "scans")
        String on(List<@Positive Integer> grams) {
            HANDLED.addAll(grams);
            return "done";
        }
    }

    static class ConstrainedHeader {
        @Subscribe("asked.{grams}")
        @JetStreamListener(stream = "scans", consumer = "c", subjects = "scans.{grams}", deadLetter = "dead.letter")
        String on(@Header("grams") @Positive int grams) {
            HANDLED.add(grams);
            return "done";
        }
    }

    static class ConstrainedVariable {
        @Subscribe("asked.{grams}")
        @JetStreamListener(stream = "scans", consumer = "c", subjects = "scans.{grams}", deadLetter = "dead.letter")
        String on(@DestinationVariable @Positive int grams) {
            HANDLED.add(grams);
            return "done";
        }
    }

    static class Batch {
        @JetStreamListener(
                stream = "scans",
                consumer = "c",
                subjects = "scans.{grams}",
                deadLetter = "dead.letter",
                batch = true)
        void on(@Valid List<Scan> scans) {
            got(scans);
        }
    }

    static class InsideBatch {
        @JetStreamListener(
                stream = "scans",
                consumer = "c",
                subjects = "scans.{grams}",
                deadLetter = "dead.letter",
                batch = true)
        void on(List<@Valid Scan> scans) {
            got(scans);
        }
    }

    static class BatchOfMessages {
        @JetStreamListener(
                stream = "scans",
                consumer = "c",
                subjects = "scans.{grams}",
                deadLetter = "dead.letter",
                batch = true)
        void on(List<Message<@Valid Scan>> scans) {
            got(scans.stream().map(Message::getPayload).toList());
        }
    }

    static class BatchOfLists {
        @JetStreamListener(
                stream = "scans",
                consumer = "c",
                subjects = "scans.{grams}",
                deadLetter = "dead.letter",
                batch = true)
        void on(@Valid List<List<Scan>> scans) {
            scans.forEach(ValidationTest::got);
        }
    }

    static class BatchInGroup {
        @JetStreamListener(
                stream = "scans",
                consumer = "c",
                subjects = "scans.{grams}",
                deadLetter = "dead.letter",
                batch = true)
        void on(@Validated(Strict.class) List<Draft> drafts) {
            drafts.forEach(draft -> HANDLED.add(draft.grams()));
        }
    }

    static class ConstrainedBatch {
        @JetStreamListener(
                stream = "scans",
                consumer = "c",
                subjects = "scans.{grams}",
                deadLetter = "dead.letter",
                batch = true)
        void on(@NotEmpty List<@Positive Integer> grams) {
            HANDLED.addAll(grams);
        }
    }

    static class ConstrainedHeaders {
        @JetStreamListener(
                stream = "scans",
                consumer = "c",
                subjects = "scans.{grams}",
                deadLetter = "dead.letter",
                batch = true)
        void on(List<String> texts, @Header("grams") List<@Positive Integer> grams) {
            HANDLED.addAll(grams);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Plain | {\"grams\":#}",
                "InMessage | {\"grams\":#}",
                "InsideMessage | {\"grams\":#}",
                "InOptional | {\"grams\":#}",
                "InMono | {\"grams\":#}",
                "InList | [{\"grams\":#}]",
                "InsideList | [{\"grams\":#}]",
                "InArray | [{\"grams\":#}]",
                "InsideMap | {\"a\":{\"grams\":#}}",
                "InGroup | {\"grams\":#}",
                "ConstrainedPayload | [#]",
                "ConstrainedHeader | x",
                "ConstrainedVariable | x"
            })
    void shouldKeepAnInvalidMessageFromEveryKindOfListener(String shape, String payload) throws Exception {
        try (ListenerContext context = ListenerContext.start(nats, shape(shape))) {
            awaitSubscribed(payload);

            io.nats.client.Message refusal = connection.request("asked.-1", headers(-1), body(payload, -1), LIMIT);
            for (int number : List.of(-1, 1)) {
                connection.jetStream().publish("scans." + number, headers(number), body(payload, number));
                if (payload.contains("#")) {
                    connection.keyValue("scans").put("key" + number, body(payload, number));
                }
            }

            assertThat(refusal.getHeaders().getFirst("Nats-Service-Error-Code")).isEqualTo("400");
            assertThat(refusal.getHeaders().getFirst("Nats-Service-Error")).contains("must be greater than 0");
            awaitOnlyValid(payload.contains("#") ? 3 : 2);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Batch | {\"grams\":#}",
                "InsideBatch | {\"grams\":#}",
                "BatchOfMessages | {\"grams\":#}",
                "BatchOfLists | [{\"grams\":#}]",
                "BatchInGroup | {\"grams\":#}",
                "ConstrainedBatch | #",
                "ConstrainedHeaders | x"
            })
    void shouldFailOnlyTheInvalidMessageOfABatch(String shape, String payload) throws Exception {
        for (int number : List.of(1, -1, 1)) {
            connection.jetStream().publish("scans." + number, headers(number), body(payload, number));
        }

        try (ListenerContext context = ListenerContext.start(nats, shape(shape))) {
            awaitOnlyValid(2);
        }
    }

    @Validated
    static class Proxied {
        @Subscribe("asked.*")
        public int on(@Header("grams") @Positive int grams) {
            return grams;
        }
    }

    @Test
    void shouldBlameTheRequesterBeforeTheProxyOfAValidatedClassFails() throws Exception {
        try (ListenerContext context =
                ListenerContext.start(nats, MethodValidationPostProcessor.class, Proxied.class)) {
            awaitSubscribed("");

            Headers refusal =
                    connection.request("asked.x", headers(-1), null, LIMIT).getHeaders();

            assertThat(refusal.getFirst("Nats-Service-Error-Code")).isEqualTo("400");
            assertThat(refusal.getFirst("Nats-Service-Error")).isEqualTo("grams: must be greater than 0");
        }
    }

    static class Overriding implements UnaryOperator<String> {
        @Override
        @Subscribe("asked")
        public String apply(@NotEmpty String text) {
            return "handled";
        }
    }

    static class UnknownContainer {
        @Subscribe("asked")
        public Mono<@NotEmpty String> on(@NotEmpty String text) {
            return Mono.just("handled");
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Overriding.class, UnknownContainer.class})
    void shouldNotStartWithConstraintsThatTheProviderRefuses(Class<?> listener) {
        assertThatThrownBy(() -> ListenerContext.start(nats, listener).close())
                .hasStackTraceContaining("cannot be checked")
                .hasStackTraceContaining("HV000");
    }

    /** What Spring MVC registers if only the API of Bean Validation is on the class path. */
    static class WithoutProvider extends OptionalValidatorFactoryBean {
        @Override
        public void afterPropertiesSet() {}
    }

    @Test
    void shouldWarnOfConstraintsIfTheValidatorHasNoProvider() {
        try (ListenerContext context = ListenerContext.start(nats, WithoutProvider.class, Overriding.class)) {
            assertThat(nats.askUntilAnswered("asked", "x")).isEqualTo("handled");
            assertThat(log.lines()).anyMatch(line -> line.contains("add a Bean Validation provider"));
        }
    }

    private static Class<?> shape(String name) throws ClassNotFoundException {
        return Class.forName(ValidationTest.class.getName() + "$" + name);
    }

    private static Headers headers(int number) {
        return new Headers().put("grams", String.valueOf(number));
    }

    private static byte[] body(String payload, int number) {
        return payload.replace("#", String.valueOf(number)).getBytes(UTF_8);
    }

    private void awaitSubscribed(String payload) {
        await().until(() -> connection.request("asked.1", headers(1), body(payload, 1), LIMIT) != null);
    }

    private void awaitOnlyValid(int count) {
        await().untilAsserted(() -> {
            assertThat(HANDLED).hasSize(count).containsOnly(1);
            assertThat(connection
                            .jetStreamManagement()
                            .getStreamInfo("dead")
                            .getStreamState()
                            .getMsgCount())
                    .isOne();
        });
    }
}
