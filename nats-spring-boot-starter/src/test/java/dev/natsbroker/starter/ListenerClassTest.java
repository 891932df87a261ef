package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.natsbroker.spring.annotation.JetStreamHandler;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsHeaders;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.messaging.handler.annotation.DestinationVariable;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.SendTo;

/** The methods of a listener class share one consumer. */
@NatsApplicationTest
@Tag("full")
class ListenerClassTest {
    private static final String STREAM = "CLASSES";
    private static final String DEAD = "classes.dead.{consumer}";

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({
        BySubject.class,
        ByCloudEvent.class,
        IgnoringOthers.class,
        ByHeader.class,
        ByClass.class,
        ByKey.class,
        Observer.class
    })
    static class Application {
        @Bean
        StreamConfiguration classes() {
            return StreamConfiguration.builder()
                    .name(STREAM)
                    .subjects("classes.>")
                    .storageType(StorageType.Memory)
                    .build();
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "type", defaultImpl = Unknown.class)
    sealed interface Event {}

    sealed interface Payment extends Event {}

    record Created(String article) implements Event {}

    record Paid(int cents) implements Payment {}

    record Refunded(int cents) implements Payment {}

    record Unknown() implements Event {}

    record Price(int cents) {}

    abstract static class Recording {
        final List<String> calls = new CopyOnWriteArrayList<>();
    }

    @JetStreamListener(stream = STREAM, consumer = "subject", subjects = "classes.subject.{id}.>")
    static class BySubject extends Recording {
        @JetStreamHandler("classes.subject.*.priced")
        @SendTo("classes.invoices.{id}")
        String priced(Price price, @DestinationVariable String id) {
            calls.add(id + " priced " + price.cents());
            return "invoice " + price.cents();
        }

        @JetStreamHandler("classes.subject.*.note.{topic}")
        void note(String text, @DestinationVariable String topic) {
            calls.add("note on " + topic + ": " + text);
        }

        @JetStreamHandler("classes.subject.*.note.urgent")
        void urgent(String text) {
            calls.add("urgent: " + text);
        }

        @JetStreamHandler(isDefault = true)
        void other(Message message) {
            calls.add("other " + message.getSubject());
        }
    }

    @JetStreamListener(stream = STREAM, consumer = "cloud", subjects = "classes.cloud", deadLetter = DEAD)
    static class ByCloudEvent extends Recording {
        @JetStreamHandler(types = {"com.example.priced", "com.example.repriced"})
        void priced(Price price) {
            calls.add("priced " + price.cents());
        }
    }

    @JetStreamListener(stream = STREAM, consumer = "ignoring", subjects = "classes.ignoring", deadLetter = DEAD)
    static class IgnoringOthers extends Recording {
        @JetStreamHandler(types = "com.example.priced")
        void priced(Price price) {
            calls.add("priced " + price.cents());
        }

        @JetStreamHandler(isDefault = true)
        void other(String text) {
            calls.add("other " + text);
        }
    }

    @JetStreamListener(stream = STREAM, consumer = "header", subjects = "classes.header.*", typeHeader = "__TypeId__")
    static class ByHeader extends Recording {
        @JetStreamHandler(types = "price")
        void price(Price price) {
            calls.add("price " + price.cents());
        }

        @JetStreamHandler(types = "price", subjects = "classes.header.sale")
        void sale(Price price) {
            calls.add("sale " + price.cents());
        }

        @JetStreamHandler("classes.header.sale")
        void untyped(String text) {
            calls.add("untyped " + text);
        }
    }

    @JetStreamListener(
            stream = STREAM,
            consumer = "class",
            subjects = "classes.class",
            payloadType = Event.class,
            deadLetter = DEAD)
    static class ByClass extends Recording {
        @JetStreamHandler
        void on(Created created) {
            calls.add("created " + created.article());
        }

        @JetStreamHandler
        void on(Payment payment) {
            calls.add("payment " + payment.getClass().getSimpleName());
        }

        @JetStreamHandler
        void on(Refunded refunded) {
            calls.add("refunded " + refunded.cents());
        }

        @JetStreamHandler(isDefault = true)
        void other(String json) {
            calls.add("other " + json);
        }
    }

    @JetStreamListener(
            id = "by-key",
            stream = STREAM,
            consumer = "key",
            subjects = "classes.key.{id}.*",
            orderBy = "id",
            concurrency = "4",
            retryDelay = "10ms",
            autoStartup = "false")
    static class ByKey extends Recording {
        final CountDownLatch mayCreateSlow = new CountDownLatch(1);
        private final Set<String> failedOnce = ConcurrentHashMap.newKeySet();

        @JetStreamHandler("classes.key.*.created")
        void created(@DestinationVariable String id) throws InterruptedException {
            if (failedOnce.add(id)) {
                throw new IllegalStateException("first attempt");
            }
            if (id.equals("slow")) {
                mayCreateSlow.await();
            }
            calls.add(id + " created");
        }

        @JetStreamHandler("classes.key.*.paid")
        void paid(@DestinationVariable String id) {
            calls.add(id + " paid");
        }
    }

    static class Observer {
        final Map<String, String> seen = new ConcurrentHashMap<>();

        @JetStreamListener(stream = STREAM, consumer = "dead", subjects = "classes.dead.{consumer}")
        void dead(@DestinationVariable String consumer, @Header(NatsHeaders.DEAD_LETTER_MESSAGE) String reason) {
            seen.put(consumer, reason);
        }

        @Subscribe("classes.invoices.{id}")
        void invoice(@DestinationVariable String id, String text) {
            seen.put(id, text);
        }
    }

    private final JetStreamOperations jetStream;
    private final Observer observer;

    @Autowired
    ListenerClassTest(JetStreamOperations jetStream, Observer observer) {
        this.jetStream = jetStream;
        this.observer = observer;
    }

    @Test
    void shouldChooseTheNarrowestSubjectOnOneConsumer(@Autowired BySubject listener, @Autowired Connection connection)
            throws Exception {
        // when
        jetStream.publish("classes.subject.7.note.size", "large");
        jetStream.publish("classes.subject.7.priced", new Price(250));
        jetStream.publish("classes.subject.7.note.urgent", "today");
        jetStream.publish("classes.subject.7.shipped", "");

        // then
        await().untilAsserted(() -> assertThat(listener.calls)
                .containsExactly(
                        "note on size: large", "7 priced 250", "urgent: today", "other classes.subject.7.shipped"));
        await().untilAsserted(() -> assertThat(observer.seen).containsEntry("7", "invoice 250"));
        assertThat(connection
                        .jetStreamManagement()
                        .getConsumerInfo(STREAM, "subject")
                        .getDelivered()
                        .getConsumerSequence())
                .isEqualTo(4);
    }

    @Test
    void shouldChooseByTheTypeOfACloudEventAndDeadLetterAnUnknownOne(@Autowired ByCloudEvent listener) {
        // when
        jetStream
                .to("classes.cloud")
                .header("ce-specversion", "1.0")
                .header("ce-type", "com.example.priced")
                .payload(new Price(1))
                .publish();
        jetStream
                .to("classes.cloud")
                .header("ce-specversion", "1.0")
                .header("ce-type", "java.lang.ProcessBuilder")
                .payload(new Price(2))
                .publish();
        jetStream
                .to("classes.cloud")
                .header("Content-Type", "application/cloudevents+json")
                .payload("""
                        {"specversion":"1.0","id":"3","source":"/shop","type":"com.example.repriced","data":{"cents":3}}""")
                .publish();

        // then
        await().untilAsserted(() -> assertThat(listener.calls).containsExactly("priced 1", "priced 3"));
        await().untilAsserted(() -> assertThat(observer.seen.get("cloud"))
                .startsWith("No method takes the message on 'classes.cloud' of type 'java.lang.ProcessBuilder'"));
    }

    @Test
    void shouldNotLeaveADamagedCloudEventToTheDefaultMethod(@Autowired IgnoringOthers listener) {
        // when
        jetStream
                .to("classes.ignoring")
                .header("Content-Type", "application/cloudevents+json")
                .payload("{\"type\":\"com.example.priced")
                .publish();
        jetStream.publish("classes.ignoring", "no event");

        // then
        await().untilAsserted(() -> assertThat(listener.calls).containsExactly("other no event"));
        await().untilAsserted(() -> assertThat(observer.seen.get("ignoring")).endsWith("it has no readable type"));
    }

    @Test
    void shouldPreferTheTypeOfAHeaderToTheSubject(@Autowired ByHeader listener) {
        // when
        jetStream
                .to("classes.header.shop")
                .header("__TypeId__", "price")
                .payload(new Price(1))
                .publish();
        jetStream
                .to("classes.header.sale")
                .header("__TypeId__", "price")
                .payload(new Price(2))
                .publish();
        jetStream
                .to("classes.header.sale")
                .header("__TypeId__", "slogan")
                .payload("cheap")
                .publish();

        // then
        await().untilAsserted(() -> assertThat(listener.calls).containsExactly("price 1", "sale 2", "untyped cheap"));
    }

    @Test
    void shouldChooseByTheClassOfThePayloadAndDeadLetterADamagedOne(@Autowired ByClass listener) {
        // when
        jetStream.publish("classes.class", new Created("tea"));
        jetStream.publish("classes.class", new Paid(250));
        jetStream.publish("classes.class", "{\"type\":\"Paid\",\"cents\":\"many\"}");
        jetStream.publish("classes.class", new Refunded(50));
        jetStream.publish("classes.class", "{\"type\":\"Shipped\"}");

        // then
        await().untilAsserted(() -> assertThat(listener.calls)
                .containsExactly("created tea", "payment Paid", "refunded 50", "other {\"type\":\"Shipped\"}"));
        await().untilAsserted(() -> assertThat(observer.seen.get("class")).startsWith("No method can be chosen"));
    }

    @Test
    @EmbeddedOnly
    void shouldKeepTheOrderOfAKeyAcrossMethodsAndRetries(
            @Autowired ByKey listener, @Autowired NatsListenerEndpointRegistry registry) {
        // given
        for (String subject : List.of("slow.created", "slow.paid", "fast.created", "fast.paid")) {
            jetStream.publish("classes.key." + subject, "");
        }

        // when
        registry.start("by-key");
        await().until(() -> listener.calls.contains("fast paid"));
        listener.mayCreateSlow.countDown();

        // then
        await().untilAsserted(() ->
                assertThat(listener.calls).containsExactly("fast created", "fast paid", "slow created", "slow paid"));
    }
}
