package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.StringValue;
import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.test.EmbeddedNats;
import io.cloudevents.CloudEvent;
import io.cloudevents.core.builder.CloudEventBuilder;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.avro.Schema;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.avro.message.SchemaStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.cloud.stream.function.StreamBridge;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;

/** Functions take and return Protobuf, Avro and CloudEvents without a converter or a content type of their own. */
@EmbeddedNats
@DirtiesContext
@ContextConfiguration(initializers = Wait.Timeouts.class)
@SpringBootTest(
        properties = {
            "nats.startup=wait",
            "nats.jetstream.streams.FORMATS.subjects=formats.>",
            "spring.cloud.function.definition=shout;restock;confirm;describe;archive;draft|sign;redact|seal",
            "spring.cloud.stream.bindings.redactseal-in-0.destination=formats.redact",
            "spring.cloud.stream.bindings.redactseal-out-0.destination=formats.out.redact",
            "spring.cloud.stream.bindings.draftsign-in-0.destination=formats.chain",
            "spring.cloud.stream.bindings.draftsign-out-0.destination=formats.out.chain",
            "spring.cloud.stream.default.group=test",
            "spring.cloud.stream.default.consumer.max-attempts=1000",
            "spring.cloud.stream.bindings.shout-in-0.destination=formats.proto",
            "spring.cloud.stream.bindings.shout-out-0.destination=formats.out.proto",
            "spring.cloud.stream.bindings.restock-in-0.destination=formats.avro",
            "spring.cloud.stream.bindings.restock-out-0.destination=formats.out.avro",
            "spring.cloud.stream.bindings.confirm-in-0.destination=formats.event",
            "spring.cloud.stream.bindings.confirm-out-0.destination=formats.out.event",
            "spring.cloud.stream.bindings.describe-in-0.destination=formats.data",
            "spring.cloud.stream.bindings.describe-out-0.destination=formats.out.data",
            "spring.cloud.stream.bindings.archive-in-0.destination=formats.batch",
            "spring.cloud.stream.bindings.archive-in-0.consumer.batch-mode=true",
            "spring.cloud.stream.nats.bindings.archive-in-0.consumer.batch-size=4",
            "spring.cloud.stream.nats.bindings.archive-in-0.consumer.batch-wait=30s",
            "spring.cloud.stream.nats.default.consumer.dead-letter-subject=formats.dead.{subject}"
        })
@Tag("full")
class PayloadFormatsTest {
    private static final Schema STOCK =
            SchemaBuilder.record("Stock").fields().requiredInt("count").endRecord();
    private static final Queue<CloudEvent> ARCHIVED = new ConcurrentLinkedQueue<>();
    private static final String STRUCTURED = """
            {"specversion":"1.0","id":"s","source":"/shop","type":"placed","data":{"article":"tea"}}""";

    record Order(String article) {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        @Bean
        Function<StringValue, StringValue> shout() {
            return text -> StringValue.of(text.getValue() + "!");
        }

        @Bean
        Function<GenericRecord, GenericRecord> restock() {
            return stock -> stock((int) stock.get("count") + 1);
        }

        @Bean
        SchemaStore schemas() {
            SchemaStore.Cache schemas = new SchemaStore.Cache();
            schemas.addSchema(STOCK);
            return schemas;
        }

        @Bean
        Function<CloudEvent, CloudEvent> confirm() {
            return event -> CloudEventBuilder.from(event)
                    .withId("of " + event.getId())
                    .withoutExtension("draft")
                    .build();
        }

        @Bean
        Function<CloudEvent, CloudEvent> draft() {
            return confirm();
        }

        @Bean
        Function<CloudEvent, CloudEvent> sign() {
            return event -> CloudEventBuilder.from(event)
                    .withId("signed " + event.getId())
                    .build();
        }

        @Bean
        Function<org.springframework.messaging.Message<Order>, org.springframework.messaging.Message<byte[]>> redact() {
            return order -> MessageBuilder.withPayload("{}".getBytes(UTF_8))
                    .copyHeaders(order.getHeaders())
                    .build();
        }

        @Bean
        Function<CloudEvent, CloudEvent> seal() {
            return sign();
        }

        @Bean
        Function<Order, Order> describe() {
            return order -> new Order("green " + order.article());
        }

        @Bean
        Consumer<List<CloudEvent>> archive() {
            return ARCHIVED::addAll;
        }
    }

    private final Connection connection;
    private final JetStreamOperations jetStream;
    private final PayloadConverters converters;

    @Autowired
    PayloadFormatsTest(Connection connection, JetStreamOperations jetStream, PayloadConverters converters) {
        this.connection = connection;
        this.jetStream = jetStream;
        this.converters = converters;
    }

    private static GenericRecord stock(int count) {
        return new GenericRecordBuilder(STOCK).set("count", count).build();
    }

    private static CloudEventBuilder event(String id) {
        return CloudEventBuilder.v1().withId(id).withSource(URI.create("/shop")).withType("placed");
    }

    private Message next(String subject, Runnable cause) throws InterruptedException {
        Subscription results = connection.subscribe(subject);
        try {
            cause.run();
            return Objects.requireNonNull(results.nextMessage(Wait.LIMIT), "nothing on " + subject);
        } finally {
            results.unsubscribe();
        }
    }

    private Message resultOf(String input, Object payload) throws InterruptedException {
        return next("formats.out." + input, () -> jetStream.publish("formats." + input, payload));
    }

    private Message resultOfStructured(String input, Object event) throws InterruptedException {
        return next(
                "formats.out." + input,
                () -> jetStream
                        .to("formats." + input)
                        .header(NatsHeaders.CONTENT_TYPE, "application/cloudevents+json")
                        .payload(event)
                        .publish());
    }

    private CloudEvent eventIn(Message message) {
        return converters.read(message, CloudEvent.class);
    }

    @Test
    void shouldConvertProtobufThatHasNoContentTypeOrNoBytes() throws Exception {
        Message result = resultOf("proto", StringValue.of("tea").toByteArray());

        assertThat(StringValue.parseFrom(result.getData()).getValue()).isEqualTo("tea!");
        assertThat(result.getHeaders().getFirst(NatsHeaders.CONTENT_TYPE)).isEqualTo("application/x-protobuf");
        assertThat(resultOf("proto", StringValue.of("")).getData())
                .isEqualTo(StringValue.of("!").toByteArray());
    }

    @Test
    void shouldDeadLetterWhatIsNoProtobufAtOnce() throws Exception {
        Message letter = next("formats.dead.formats.proto", () -> jetStream.publish("formats.proto", new byte[] {-1}));

        assertThat(letter.getHeaders().getFirst(NatsHeaders.DEAD_LETTER_MESSAGE))
                .contains("cannot be read as Protobuf");
    }

    @Test
    void shouldNotReadJsonAsAProtobufMessageOfDefaults() throws Exception {
        Message letter = next("formats.dead.formats.proto", () -> jetStream.publish("formats.proto", new Order("tea")));

        assertThat(letter.getHeaders().getFirst(NatsHeaders.DEAD_LETTER_MESSAGE))
                .contains("is a Protobuf message");
    }

    @Test
    void shouldConvertAvro() throws Exception {
        Message result = resultOf("avro", stock(1));

        assertThat(converters.<GenericRecord>read(result, GenericRecord.class)).isEqualTo(stock(2));
        assertThat(result.getHeaders().getFirst(NatsHeaders.CONTENT_TYPE)).isEqualTo("application/avro");
    }

    @Test
    void shouldAnswerAnEventInBinaryModeWithItsOwnAttributes() throws Exception {
        // given
        CloudEventBuilder placed = event("b").withSubject("5 €").withData("application/xml", "<tea/>".getBytes(UTF_8));

        // when
        Message result = resultOf(
                "event", placed.newBuilder().withExtension("draft", "yes").build());

        // then
        assertThat(eventIn(result)).isEqualTo(placed.withId("of b").build());
        Headers headers = result.getHeaders();
        assertThat(headers.getFirst("ce-subject")).isEqualTo("5%20%E2%82%AC");
        assertThat(headers.getFirst(NatsHeaders.CONTENT_TYPE)).isEqualTo("application/xml");
        assertThat(headers.getFirst("Nats-Msg-Id")).isEqualTo("/shop of%20b formats.out.event");
    }

    @Test
    void shouldTakeAnEventInStructuredMode() throws Exception {
        assertThat(eventIn(resultOfStructured("event", STRUCTURED)))
                .isEqualTo(event("of s")
                        .withData("{\"article\":\"tea\"}".getBytes(UTF_8))
                        .build());
    }

    @Test
    void shouldGiveAFunctionTheProtobufInAStructuredEvent() throws Exception {
        CloudEvent event = event("p")
                .withData("application/protobuf", StringValue.of("tea").toByteArray())
                .build();

        Message result = resultOfStructured("proto", converters.writeWithoutHeaders(event));

        assertThat(converters.<StringValue>read(result, StringValue.class)).isEqualTo(StringValue.of("tea!"));
    }

    @Test
    void shouldPassAnEventFromOneFunctionToTheNext() throws Exception {
        assertThat(eventIn(resultOfStructured("chain", STRUCTURED)).getId()).isEqualTo("signed of s");
        assertThat(eventIn(resultOf("chain", event("b").build())).getId()).isEqualTo("signed of b");
    }

    @Test
    void shouldPassOnTheBytesThatAFunctionReturnsWithTheHeadersOfAStructuredEvent() throws Exception {
        Message result = resultOfStructured("redact", STRUCTURED);

        assertThat(eventIn(result).getId()).isEqualTo("signed s");
        assertThat(result.getData()).asString(UTF_8).isEqualTo("{}");
    }

    @Test
    void shouldGiveAPlainFunctionTheDataAndSendItsResultAsAValidEvent() throws Exception {
        CloudEvent binary = event("d")
                .withData("application/json", "{\"article\":\"tea\"}".getBytes(UTF_8))
                .build();

        assertThat(List.of(resultOf("data", binary), resultOfStructured("data", STRUCTURED)))
                .allSatisfy(result -> {
                    assertThat(converters.<Order>read(result, Order.class)).isEqualTo(new Order("green tea"));
                    assertThat(eventIn(result).getType()).isEqualTo(Order.class.getName());
                });
    }

    @Test
    void shouldReadEachEventOfABatchWithItsOwnHeaders() throws Exception {
        // when
        Message letter = next(
                "formats.dead.formats.batch",
                () -> List.of(event("1").build(), "no event", event("2").build(), STRUCTURED)
                        .forEach(payload -> jetStream.publish("formats.batch", payload)));

        // then
        assertThat(letter.getData()).asString(UTF_8).isEqualTo("no event");
        await().untilAsserted(
                        () -> assertThat(ARCHIVED).extracting(CloudEvent::getId).containsExactly("1", "2", "s"));
    }

    @Test
    void shouldSendAnEventThroughTheBridge(@Autowired StreamBridge bridge) throws Exception {
        CloudEvent event = event("bridged").build();

        assertThat(eventIn(next("formats.bridge", () -> bridge.send("formats.bridge", event))))
                .isEqualTo(event);
    }
}
