package dev.natsbroker.spring.annotation;

import static dev.natsbroker.spring.Wait.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.cache.NatsCacheConfiguration;
import dev.natsbroker.spring.cache.NatsCacheManager;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsTemplate;
import dev.natsbroker.spring.exchange.NatsExchange;
import dev.natsbroker.spring.exchange.NatsExchangeProxyFactory;
import dev.natsbroker.spring.kv.KeyValueTemplate;
import dev.natsbroker.spring.support.converter.JacksonConverter;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import io.nats.client.Subscription;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.StreamConfiguration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.cache.Cache;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.messaging.support.GenericMessage;
import reactor.core.publisher.Mono;
import tools.jackson.databind.json.JsonMapper;

/** A generic value is written with its declared type, so that its elements have their type ids. */
@SuppressWarnings("try")
class DeclaredTypesTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private static final ParameterizedTypeReference<List<Payment>> PAYMENTS = new ParameterizedTypeReference<>() {};
    private static final List<Payment> HISTORY = List.of(new Paid(5));
    private static final String PAID = "{\"type\":\"Paid\",\"cents\":5}";

    private final PayloadConverters converters = new PayloadConverters(new JacksonConverter(new JsonMapper()));
    private final NatsConnectionFactory connections = nats.connectionFactory();
    private final Connection connection = nats.connect();

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "type")
    sealed interface Payment {}

    record Paid(long cents) implements Payment {}

    interface Page<T> {
        List<T> content();
    }

    record FirstPage<T>(List<T> content, int total) implements Page<T> {}

    interface Named {}

    record Person(String name) implements Named {}

    record Code(@JsonValue String text) implements Named {}

    static class Results {
        @Subscribe("list")
        List<Payment> list() {
            return HISTORY;
        }

        @Subscribe("wildcard")
        Optional<List<? extends Payment>> wildcard() {
            return Optional.of(HISTORY);
        }

        @Subscribe("map")
        Mono<Map<String, Payment>> map() {
            return Mono.just(Map.of("a", new Paid(5)));
        }

        @Subscribe("page")
        Page<Payment> page() {
            return new FirstPage<>(HISTORY, 1);
        }

        @Subscribe("stream")
        Stream<Payment> stream() {
            return HISTORY.stream();
        }

        @Subscribe("futures")
        List<CompletableFuture<Payment>> futures() {
            return List.of(CompletableFuture.completedFuture(new Paid(5)));
        }

        @Subscribe("message")
        Message<List<Payment>> message() {
            return new GenericMessage<>(HISTORY);
        }

        @Subscribe("messages")
        List<Message<List<Payment>>> messages() {
            return List.of(message());
        }

        @Subscribe("subclasses")
        List<Named> subclasses() {
            return List.of(new Person("Ada"));
        }

        @Subscribe("nested")
        Map<String, List<Optional<Payment>>> nested() {
            return Map.of("a", List.of(Optional.of(new Paid(5))));
        }

        @Subscribe("keys")
        Map<Named, Payment> keys() {
            return Map.of(new Code("a"), new Paid(5));
        }

        @Subscribe("lower")
        List<? super String> lowerBound() {
            return List.<Object>of("a", 1);
        }

        /** As from a native query, or from JSON that was read without a type. */
        @Subscribe("cast")
        @SuppressWarnings("unchecked")
        List<Long> cast() {
            return (List<Long>) (List<?>) List.of(1);
        }

        @Subscribe("text")
        Comparable<String> text() {
            return "plain";
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "list       | [PAID]",
                "wildcard   | [PAID]",
                "map        | {\"a\":PAID}",
                "page       | {\"content\":[PAID],\"total\":1}",
                "stream     | [PAID]",
                "futures    | [PAID]",
                "message    | [PAID]",
                "messages   | [PAID]",
                "subclasses | [{\"name\":\"Ada\"}]",
                "nested     | {\"a\":[PAID]}",
                "keys       | {\"a\":PAID}",
                "lower      | [\"a\",1]",
                "cast       | [1]",
                "text       | plain"
            })
    void shouldWriteAReply(String subject, String expected) {
        try (ListenerContext context = ListenerContext.start(nats, Results.class)) {
            assertThat(nats.askUntilAnswered(subject, "")).isEqualTo(expected.replace("PAID", PAID));
        }
    }

    static class Forwarder {
        @JetStreamListener(stream = "ASKED", consumer = "forwarder")
        @SendTo("forwarded")
        List<Payment> forward(String asked) {
            return HISTORY;
        }
    }

    @Test
    void shouldWriteTheResultOfAJetStreamListener() throws Exception {
        connection
                .jetStreamManagement()
                .addStream(StreamConfiguration.builder()
                        .name("ASKED")
                        .subjects("asked")
                        .build());
        connection
                .jetStreamManagement()
                .addStream(StreamConfiguration.builder()
                        .name("SENT")
                        .subjects("forwarded")
                        .build());
        Subscription results = connection.subscribe("forwarded");
        connection.jetStream().publish("asked", new byte[1]);

        try (ListenerContext context = ListenerContext.start(nats, Forwarder.class)) {
            assertThat(results.nextMessage(LIMIT).getData()).asString(UTF_8).isEqualTo("[" + PAID + "]");
        }
    }

    interface Ledger {
        @NatsExchange("booked")
        void book(List<Payment> payments);
    }

    @Test
    void shouldWriteThePayloadOfATemplateAndOfAnExchange() throws Exception {
        Subscription booked = connection.subscribe("booked");
        connection.flush(LIMIT);
        NatsTemplate template = new NatsTemplate(connections, converters);

        template.to("booked").payload(HISTORY, PAYMENTS).publish();
        new NatsExchangeProxyFactory(template).createClient(Ledger.class).book(HISTORY);

        for (int i = 0; i < 2; i++) {
            io.nats.client.Message message = booked.nextMessage(LIMIT);
            assertThat(message.getData()).asString(UTF_8).isEqualTo("[" + PAID + "]");
            assertThat(message.getHeaders().getFirst("Payload-Class")).isEqualTo("List");
        }
    }

    @Test
    void shouldReadBackWhatABucketOrACacheHasStored() throws Exception {
        connection
                .keyValueManagement()
                .create(KeyValueConfiguration.builder().name("ledger").build());
        KeyValueTemplate buckets = new KeyValueTemplate(connections, converters);
        NatsCacheConfiguration typed =
                NatsCacheConfiguration.defaults().withBucket("ledger").withValueType(PAYMENTS);
        Cache cache = Objects.requireNonNull(new NatsCacheManager(buckets, converters, typed).getCache("payments"));

        buckets.bucket("ledger", PAYMENTS).put("one", HISTORY);
        cache.put("one", HISTORY);

        assertThat(buckets.bucket("ledger", PAYMENTS).get("one")).isEqualTo(HISTORY);
        assertThat(cache.get("one", Object.class)).isEqualTo(HISTORY);
    }
}
