package dev.natsbroker.starter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.google.protobuf.Api;
import com.google.protobuf.Method;
import com.google.protobuf.SourceContext;
import com.google.protobuf.Struct;
import com.google.protobuf.Syntax;
import dev.natsbroker.autoconfigure.endpoint.AsyncApiEndpoint;
import dev.natsbroker.spring.annotation.JetStreamHandler;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.KeyValueListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.asyncapi.AsyncApiCustomizer;
import dev.natsbroker.spring.config.CoreListenerEndpoint;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.kv.BucketEntry;
import dev.natsbroker.spring.service.NatsEndpoint;
import dev.natsbroker.spring.service.NatsService;
import io.cloudevents.CloudEvent;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Positive;
import jakarta.validation.constraints.Size;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.avro.Schema;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.specific.SpecificRecordBase;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.DestinationVariable;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.SendTo;
import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The application describes its messages, and AsyncAPI's own parser accepts the description. */
@Tag("full")
@Tag("node-scripts")
class AsyncApiTest {
    private static final String EXPOSED = "management.endpoints.web.exposure.include=asyncapi";

    private static ConfigurableApplicationContext application;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({Listeners.class, Billing.class, Pricing.class})
    static class Application {
        @Bean
        AsyncApiCustomizer described() {
            return document -> document.withObjectProperty("info").put("description", "Sells tea.");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(OwnEndpoint.class)
    static class DescribedAlready {}

    @Endpoint(id = "asyncapi")
    static class OwnEndpoint {}

    enum State {
        OPEN,
        PAID
    }

    record Line(
            @NotBlank @Size(max = 20) String articleName,
            @Positive int count,
            BigDecimal price) {}

    record Order(
            @JsonPropertyDescription("Chosen by the shop.") UUID orderId,
            State state,
            List<Line> lines,
            Map<String, Integer> discounts,
            Instant placedAt,
            LocalDateTime localTime,
            @JsonFormat(pattern = "dd.MM.yyyy") LocalDate day,
            @JsonFormat(shape = JsonFormat.Shape.STRING) long serial,
            Duration patience,
            byte[] signature,
            @Nullable String note,
            Optional<Order> replaces,
            List<Payment> payments,
            Object extra,
            @JsonIgnore String secret) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "kind")
    sealed interface Payment {}

    record Card(String number) implements Payment {}

    record Cash(int cents) implements Payment {}

    record Page<T>(List<T> items) {}

    /** The shape of a class that Avro generates. */
    public static class Reading extends SpecificRecordBase {
        private static final long serialVersionUID = 1L;
        public static final Schema SCHEMA$ = SchemaBuilder.record("shop.Reading")
                .fields()
                .requiredDouble("value")
                .endRecord();
        private double value;

        @Override
        public Schema getSchema() {
            return SCHEMA$;
        }

        @Override
        public Object get(int field) {
            return value;
        }

        @Override
        public void put(int field, Object value) {
            this.value = (Double) value;
        }
    }

    static class Listeners {
        @Subscribe(id = "audit", subjects = "api.orders.{region}.>", queue = "auditors")
        void audit(
                Message<Order> order, @Header("Tenant") String tenant, @Header(NatsHeaders.SUBJECT) String subject) {}

        @JetStreamListener(id = "archive", stream = "API_ORDERS", consumer = "archive", batch = true)
        void archive(List<Message<Order>> orders) {}

        @JetStreamListener(id = "foreign", stream = "API_ELSEWHERE", consumer = "events", autoStartup = "false")
        void foreign(CloudEvent event) {}

        @KeyValueListener(id = "settings", bucket = "api_settings", keys = "limits.{name}")
        void settings(BucketEntry<Line> entry) {}

        @Subscribe(id = "proto", subjects = "api.proto")
        Struct proto(Api api) {
            return Struct.getDefaultInstance();
        }

        @Subscribe(id = "avro", subjects = "api.avro.*")
        void avro(Reading reading) {}
    }

    @JetStreamListener(
            id = "billing",
            stream = "API_ORDERS",
            consumer = "billing",
            subjects = "api.orders.{region}.*",
            deadLetter = "api.dead")
    static class Billing {
        @JetStreamHandler("api.orders.*.created")
        @SendTo("api.invoices.{region}")
        String created(Order order) {
            return "invoice";
        }

        @JetStreamHandler(types = "com.example.paid")
        void paid(Payment payment) {}

        @JetStreamHandler(isDefault = true)
        void other(byte[] payload) {}
    }

    @NatsService(name = "pricing", version = "1.2.0", group = "api.pricing", description = "Prices of articles")
    static class Pricing {
        @NatsEndpoint(subject = "{article}", metadata = "owner=sales")
        Mono<Page<Line>> list(@DestinationVariable String article) {
            return Mono.empty();
        }
    }

    @BeforeAll
    static void start() {
        application = Applications.run(
                TestServer.shared(),
                Application.class,
                EXPOSED,
                "nats.servers=" + TestServer.shared().url().replace("//", "//shop:s3cret@"),
                "spring.application.name=shop",
                "spring.application.version=2.1.0",
                "spring.jackson.property-naming-strategy=SNAKE_CASE",
                "nats.jetstream.streams[API_ORDERS].subjects=api.orders.>",
                "nats.jetstream.streams[API_ORDERS].max-age=1h",
                "nats.jetstream.streams[API_DEAD].subjects=api.dead",
                "nats.jetstream.key-value-buckets[api_settings].history=1");
    }

    @AfterAll
    static void stop() {
        application.close();
    }

    private static JsonNode document() {
        return JsonMapper.shared()
                .valueToTree(application.getBean(AsyncApiEndpoint.class).asyncApi());
    }

    private static void assertJson(JsonNode actual, String expected) {
        assertThat(JsonMapper.shared().readTree(actual.toString()))
                .isEqualTo(JsonMapper.shared().readTree(expected));
    }

    @Test
    void shouldBeAcceptedByTheParserWithSchemasThatFitRealPayloads(@TempDir Path folder) throws Exception {
        // given
        Order first = order(null, Optional.empty());
        JsonMapper mapper = application.getBean(JsonMapper.class);
        Api api = Api.newBuilder()
                .setName("shop")
                .addMethods(Method.newBuilder().setName("buy").setRequestStreaming(true))
                .setSourceContext(SourceContext.newBuilder().setFileName("shop.proto"))
                .setSyntax(Syntax.SYNTAX_PROTO3)
                .build();
        Path document =
                Files.writeString(folder.resolve("asyncapi.json"), document().toPrettyString());
        Path order = Files.writeString(
                folder.resolve("order.json"), mapper.writeValueAsString(order("soon", Optional.of(first))));

        // when
        String verdict = NodeScript.run(
                "asyncapi.mjs",
                document.toString(),
                order.toString(),
                HexFormat.of().formatHex(api.toByteArray()));

        // then
        assertThat(verdict).contains("accepted 11 operations");
    }

    private static Order order(@Nullable String note, Optional<Order> replaces) {
        return new Order(
                new UUID(1, 2),
                State.OPEN,
                List.of(new Line("tea", 2, new BigDecimal("2.50"))),
                Map.of("spring", 10),
                Instant.EPOCH,
                LocalDateTime.of(2026, 1, 31, 12, 0),
                LocalDate.of(2026, 1, 31),
                7,
                Duration.ofMinutes(1),
                new byte[] {1, 2},
                note,
                replaces,
                List.of(new Card("4711"), new Cash(5)),
                List.of(true),
                "hidden");
    }

    @Test
    void shouldNameTheApplicationAndItsServerWithoutCredentials() {
        // when
        JsonNode document = document();

        // then: Spring Boot prefers the version in the manifest of whatever runs the tests
        String version = application.getEnvironment().getRequiredProperty("spring.application.version");
        assertJson(document.path("info"), """
                {"title": "shop", "version": "%s", "description": "Sells tea."}""".formatted(version));
        assertThat("nats://" + document.at("/servers/default/host").asString())
                .isEqualTo(TestServer.shared().url());
        assertThat(document.toString()).doesNotContain("s3cret");
    }

    @Test
    void shouldDescribeASubscriptionWithItsParametersAndHeaders() {
        // when
        JsonNode document = document();

        // then
        JsonNode audit = document.at("/operations/audit");
        JsonNode channel = resolve(document, audit.path("channel"));
        assertThat(channel.path("address").asString()).isEqualTo("api.orders.{region}.{rest}");
        assertThat(channel.path("x-nats-stream").asString()).isEqualTo("API_ORDERS");
        assertThat(audit.at("/bindings/nats/queue").asString()).isEqualTo("auditors");
        assertJson(resolve(document, audit.at("/messages/0")).path("headers"), """
                {"type": "object", "properties": {"Tenant": {"type": "string"}}, "required": ["Tenant"]}""");
    }

    @Test
    void shouldDescribeEachMethodOfAListenerClass() {
        // when
        JsonNode document = document();

        // then
        JsonNode operations = document.path("operations");
        assertJson(operations.at("/billing.created/x-nats-consumer"), """
                {"stream": "API_ORDERS", "name": "billing", "deadLetter": "api.dead"}""");
        assertThat(resolve(document, operations.at("/billing.created.send/channel"))
                        .path("address")
                        .asString())
                .isEqualTo("api.invoices.{region}");
        JsonNode paid = resolve(document, operations.at("/billing.paid/messages/0"));
        assertThat(paid.at("/headers/properties/ce-type/const").asString()).isEqualTo("com.example.paid");
        assertJson(paid.path("payload"), """
                {"anyOf": [{"$ref": "#/components/schemas/Card"}, {"$ref": "#/components/schemas/Cash"}]}""");
    }

    @Test
    void shouldDescribeAServiceWithItsReply() {
        // when
        JsonNode document = document();

        // then
        JsonNode list = document.at("/operations/pricing.list");
        assertJson(list.path("x-nats-service"), """
                {"name": "pricing", "version": "1.2.0", "metadata": {"owner": "sales"}}""");
        assertThat(resolve(document, list.at("/reply/messages/0"))
                        .at("/payload/$ref")
                        .asString())
                .isEqualTo("#/components/schemas/PageOfLine");
    }

    @Test
    void shouldDescribeStreamsAndBucketsWithTheMessagesOfTheirListeners() {
        // when
        JsonNode document = document();

        // then
        assertJson(document.at("/x-nats-streams/API_ORDERS"), """
                {"subjects": ["api.orders.>"], "retention": "limits", "storage": "file", "maxAge": "PT1H"}""");
        assertThat(document.at("/channels/api.dead/x-nats-stream").asString()).isEqualTo("API_DEAD");
        assertThat(resolve(document, document.at("/operations/archive/channel"))
                        .path("messages")
                        .propertyNames())
                .contains("Order", "com.example.paid", "Bytes");
        assertThat(resolve(document, document.at("/operations/settings/channel"))
                        .path("address")
                        .asString())
                .isEqualTo("$KV.api_settings.limits.{name}");
        assertThat(resolve(document, document.at("/operations/settings/messages/0"))
                        .path("name")
                        .asString())
                .isEqualTo("Line");
    }

    @Test
    void shouldUseTheNamesOfTheApplicationsMapperAndTheConstraintsOfAPayload() {
        assertJson(document().at("/components/schemas/Line"), """
                {"type": "object", "required": ["article_name"], "properties": {
                  "article_name": {"type": "string", "minLength": 1, "maxLength": 20},
                  "count": {"type": "integer", "exclusiveMinimum": 0},
                  "price": {"type": "number"}}}""");
        assertThat(document().at("/components/schemas/Order/properties").propertyNames())
                .contains("order_id")
                .doesNotContain("secret");
    }

    @Test
    void shouldFollowListenersThatComeAndGo() {
        // given
        NatsListenerEndpointRegistry registry = application.getBean(NatsListenerEndpointRegistry.class);
        CoreListenerEndpoint late = new CoreListenerEndpoint("late", List.of("api.late"));
        late.setHandler(message -> null);

        // when
        registry.register(late, application.getBean(NatsListenerContainerFactory.class));
        JsonNode with = document();
        registry.unregister("late");

        // then
        assertThat(with.path("operations").propertyNames()).contains("late");
        assertThat(document().path("operations").propertyNames()).doesNotContain("late");
    }

    @Test
    void shouldLeaveTheIdToAnEndpointOfTheApplication() {
        try (ConfigurableApplicationContext other =
                Applications.run(TestServer.shared(), DescribedAlready.class, EXPOSED)) {
            assertThat(other.getBeansOfType(AsyncApiEndpoint.class)).isEmpty();
        }
    }

    private static JsonNode resolve(JsonNode document, JsonNode node) {
        return node.has("$ref")
                ? resolve(document, document.at(node.path("$ref").asString().substring(1)))
                : node;
    }
}
