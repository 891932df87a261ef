package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.KeyValueListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.exchange.EnableNatsExchanges;
import dev.natsbroker.spring.exchange.NatsExchange;
import dev.natsbroker.spring.kv.KeyValueBucket;
import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.listener.jetstream.RetryLaterException;
import dev.natsbroker.spring.reactive.ReactiveNatsOperations;
import dev.natsbroker.spring.service.NatsEndpoint;
import dev.natsbroker.spring.service.NatsService;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import io.cloudevents.CloudEvent;
import io.cloudevents.core.builder.CloudEventBuilder;
import io.nats.client.api.MessageInfo;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.avro.Schema;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.avro.message.SchemaStore;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.messaging.handler.annotation.SendTo;

/** Protobuf, Avro and CloudEvents between an application and a program in JavaScript, and within the application. */
@Tag("full")
@Tag("node-scripts")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PayloadFormatsTest {
    private static final String PREFIX = "formats.${nats.cloud-events.mode}";
    private static final String NAME = "formats-${nats.cloud-events.mode}";

    private static final Schema OLD_STOCK = SchemaBuilder.record("shop.Stock")
            .fields()
            .requiredString("article")
            .endRecord();
    private static final Schema NEW_STOCK = SchemaBuilder.record("shop.Stock")
            .fields()
            .requiredString("article")
            .requiredInt("count")
            .endRecord();

    record Order(String article) {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableCaching
    @EnableNatsExchanges(clients = Clock.class)
    @Import({Shop.class, ClockService.class})
    static class Application {
        final AtomicBoolean isRegistryAway = new AtomicBoolean();

        @Bean
        SchemaStore registry() {
            SchemaStore.Cache schemas = new SchemaStore.Cache();
            schemas.addSchema(OLD_STOCK);
            schemas.addSchema(NEW_STOCK);
            return fingerprint -> {
                if (isRegistryAway.getAndSet(false)) {
                    throw new RetryLaterException("The registry is away", null);
                }
                return schemas.findByFingerprint(fingerprint);
            };
        }
    }

    @NatsExchange("formats.binary.clock")
    interface Clock {
        @NatsExchange("previous")
        Timestamp previous(Timestamp time);
    }

    @NatsService(name = "clock", version = "1.0.0", group = PREFIX + ".clock")
    static class ClockService {
        @NatsEndpoint
        Timestamp previous(Timestamp time) {
            return second(time.getSeconds() - 1);
        }
    }

    static class Shop {
        final List<Object> seen = new CopyOnWriteArrayList<>();
        final KeyValueBucket<CloudEvent> bucket;

        Shop(KeyValueOperations keyValue, Environment environment) {
            this.bucket = keyValue.bucket(environment.resolvePlaceholders(NAME), CloudEvent.class);
        }

        @Subscribe(PREFIX + ".tick")
        Timestamp tick(Timestamp time) {
            return time.toBuilder().setSeconds(time.getSeconds() + 1).build();
        }

        @Subscribe(PREFIX + ".count")
        GenericRecord count(GenericRecord stock) {
            return stock(stock.get("article").toString());
        }

        @Subscribe(PREFIX + ".article")
        String article(Order order) {
            return order.article();
        }

        @Subscribe(PREFIX + ".confirm")
        CloudEvent confirm(CloudEvent placed) {
            return CloudEventBuilder.from(placed)
                    .withId(placed.getId() + "-confirmed")
                    .withType("order.confirmed")
                    .build();
        }

        @JetStreamListener(stream = NAME, consumer = "confirm", subjects = PREFIX + ".stored.placed")
        @SendTo(PREFIX + ".stored.confirmed")
        CloudEvent confirmStored(CloudEvent placed) {
            return confirm(placed);
        }

        @Subscribe(PREFIX + ".confirm-in-bucket")
        long confirmInBucket(String key) {
            return bucket.put("confirmed", confirm(Objects.requireNonNull(bucket.get(key))));
        }

        @Subscribe(PREFIX + ".optional")
        String optional(Optional<CloudEvent> event) {
            return event.map(CloudEvent::getId).orElse("none");
        }

        @JetStreamListener(stream = NAME, consumer = "batch", subjects = PREFIX + ".stored.batch", batch = true)
        void batch(@Payload(required = false) List<CloudEvent> events) {
            seen.addAll(events);
        }

        @JetStreamListener(stream = NAME, consumer = "stock", subjects = PREFIX + ".stored.stock", maxAttempts = "1")
        void stocked(GenericRecord stock) {
            seen.add(stock);
        }

        @JetStreamListener(
                stream = NAME,
                consumer = "refuse",
                subjects = PREFIX + ".stored.refused",
                maxAttempts = "1",
                deadLetter = PREFIX + ".stored.dead")
        void refuse(CloudEvent event) {
            throw new IllegalStateException(event.getId());
        }

        @JetStreamListener(stream = NAME, consumer = "dead", subjects = PREFIX + ".stored.dead")
        void dead(CloudEvent event) {
            seen.add(event);
        }

        @KeyValueListener(bucket = NAME, keys = "watched")
        void changed(CloudEvent event) {
            seen.add(event);
        }
    }

    private ConfigurableApplicationContext application;

    private static ConfigurableApplicationContext start(String mode) {
        return Applications.run(
                TestServer.shared(),
                Application.class,
                "nats.cloud-events.mode=" + mode,
                "nats.cache.enabled=true",
                "nats.cache.bucket=formats-cache",
                "nats.cache.value-types.times=" + Timestamp.class.getName(),
                "nats.jetstream.streams.formats-" + mode + ".subjects=formats." + mode + ".stored.>",
                "nats.jetstream.streams.formats-" + mode + ".allow-atomic-publish=true",
                "nats.jetstream.key-value-buckets.formats-" + mode + ".history=1");
    }

    @BeforeAll
    void startInBinaryMode() {
        application = start("binary");
    }

    @AfterAll
    void stop() {
        application.close();
    }

    private static GenericRecord stock(String article) {
        return new GenericRecordBuilder(NEW_STOCK)
                .set("article", article)
                .set("count", article.length())
                .build();
    }

    /** Second 0 has no bytes. */
    private static Timestamp second(long number) {
        return Timestamp.newBuilder().setSeconds(number).build();
    }

    private static CloudEvent eventWithoutData(String id) {
        return CloudEventBuilder.v1()
                .withId(id)
                .withSource(URI.create("/shop"))
                .withType("order.placed")
                .build();
    }

    private JetStreamOperations jetStream() {
        return application.getBean(JetStreamOperations.class);
    }

    private void awaitSeen(Object value) {
        await().untilAsserted(
                        () -> assertThat(application.getBean(Shop.class).seen).contains(value));
    }

    @Test
    void shouldAgreeWithJavaScriptInBinaryMode() throws Exception {
        assertThat(NodeScript.run("payload-formats.js", TestServer.shared().url(), "binary"))
                .contains("all formats agree");
    }

    @Test
    void shouldAgreeWithJavaScriptInStructuredMode() throws Exception {
        ConfigurableApplicationContext structured = start("structured");
        try (structured) {
            assertThat(NodeScript.run("payload-formats.js", TestServer.shared().url(), "structured"))
                    .contains("all formats agree");
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1})
    void shouldCallAServiceWithProtobuf(long number) {
        ReactiveNatsOperations reactive = application.getBean(ReactiveNatsOperations.class);

        assertThat(application.getBean(Clock.class).previous(second(number))).isEqualTo(second(number - 1));
        assertThat(reactive.request("formats.binary.clock.previous", second(number), Timestamp.class)
                        .block(LIMIT))
                .isEqualTo(second(number - 1));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1})
    void shouldCacheProtobuf(long number) {
        Cache times =
                Objects.requireNonNull(application.getBean(CacheManager.class).getCache("times"));

        times.put(number, second(number));

        assertThat(times.get(number, Timestamp.class)).isEqualTo(second(number));
    }

    @Test
    void shouldStoreAnEventOnceForEachSubject() {
        CloudEvent event = eventWithoutData("twice");

        assertThat(List.of("first", "first", "second"))
                .map(token -> jetStream()
                        .publish("formats.binary.stored." + token, event)
                        .isDuplicate())
                .containsExactly(false, true, false);
    }

    @Test
    void shouldSendEventsInAtomicBatchesAndAfterTransactions() {
        // when
        jetStream()
                .atomicBatch()
                .add("formats.binary.stored.batch", eventWithoutData("a"))
                .add("formats.binary.stored.batch", eventWithoutData("b"))
                .commit();
        application.getBean(TransactionalPublisher.class).publish("formats.binary.stored.batch", eventWithoutData("c"));

        // then
        List.of("a", "b", "c").forEach(id -> awaitSeen(eventWithoutData(id)));
        MessageInfo last = jetStream()
                .execute(connection -> connection
                        .jetStreamManagement()
                        .getLastMessage("formats-binary", "formats.binary.stored.batch"));
        assertThat(Objects.requireNonNull(last.getHeaders()).getFirst("Nats-Msg-Id"))
                .isEqualTo("/shop c formats.binary.stored.batch");
    }

    @Test
    void shouldNotTakeAnEventWithoutDataForNoValue() {
        NatsOperations nats = application.getBean(NatsOperations.class);

        assertThat(nats.request("formats.binary.optional", eventWithoutData("bare"), String.class))
                .isEqualTo("bare");
        assertThat(nats.request("formats.binary.optional", null, String.class)).isEqualTo("none");
        assertThat(nats.request("formats.binary.confirm", eventWithoutData("bare"), CloudEvent.class)
                        .getId())
                .isEqualTo("bare-confirmed");
    }

    @Test
    void shouldKeepTheAttributesInADeadLetter() {
        jetStream().publish("formats.binary.stored.refused", eventWithoutData("refused"));

        awaitSeen(eventWithoutData("refused"));
    }

    @Test
    void shouldTellAListenerOfAnEventInABucket() {
        application.getBean(Shop.class).bucket.put("watched", eventWithoutData("in a bucket"));

        awaitSeen(eventWithoutData("in a bucket"));
    }

    @Test
    void shouldWaitForARegistryThatIsAway() {
        application.getBean(Application.class).isRegistryAway.set(true);

        jetStream().publish("formats.binary.stored.stock", stock("tea"));

        awaitSeen(stock("tea"));
        assertThat(application.getBean(Application.class).isRegistryAway).isFalse();
    }
}
