package dev.natsbroker.starter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.natsbroker.spring.annotation.JetStreamHandler;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.messaging.support.MessageBuilder;

/** What an application has written for spring-kafka means the same here. */
@NatsApplicationTest
@Tag("full")
class KafkaHabitsTest {
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({Listeners.class, ByClass.class})
    static class Application {
        @Bean
        StreamConfiguration habits() {
            return stream("HABITS", "habits.>");
        }

        @Bean
        StreamConfiguration north() {
            return stream("NORTH", "north.>");
        }

        @Bean
        StreamConfiguration south() {
            return stream("SOUTH", "south.>");
        }

        @Bean
        Calls calls() {
            return new Calls(new CopyOnWriteArrayList<>());
        }

        private static StreamConfiguration stream(String name, String subjects) {
            return StreamConfiguration.builder()
                    .name(name)
                    .subjects(subjects)
                    .storageType(StorageType.Memory)
                    .build();
        }
    }

    record Calls(List<Object> made) {}

    record Paid(int cents) {}

    record Refunded(int cents) {}

    record Unknown(int cents) {}

    record Listeners(Calls calls) {
        @JetStreamListener(stream = "HABITS", consumer = "keys", subjects = "habits.keys")
        void keyed(String text, @Header(name = NatsHeaders.MESSAGE_KEY, required = false) @Nullable String key) {
            calls.made().add(key + ":" + text);
        }

        @JetStreamListener(stream = "NORTH", consumer = "both")
        @JetStreamListener(stream = "SOUTH", consumer = "both")
        @SendTo("habits.classes")
        String both(String text, @Header(NatsHeaders.STREAM) String stream) {
            return text + " in " + stream;
        }

        @JetStreamListener(stream = "HABITS", consumer = "refunds", subjects = "habits.refunds")
        @SendTo("habits.classes")
        Message<Refunded> refund(Message<Paid> paid) {
            return MessageBuilder.createMessage(new Refunded(paid.getPayload().cents()), paid.getHeaders());
        }

        @JetStreamListener(stream = "HABITS", consumer = "relay", subjects = "habits.relay")
        @SendTo("habits.classes")
        Message<String> relay(Message<String> json) {
            return MessageBuilder.createMessage(json.getPayload().replace("cents\":-", "debt\":"), json.getHeaders());
        }

        @JetStreamListener(stream = "HABITS", consumer = "dead", subjects = "habits.dead")
        void dead(@Header(NatsHeaders.DEAD_LETTER_MESSAGE) String reason) {
            calls.made().add(reason);
        }
    }

    @JetStreamListener(stream = "HABITS", consumer = "classes", subjects = "habits.classes", deadLetter = "habits.dead")
    record ByClass(Calls calls) {
        @JetStreamHandler
        void paid(Paid paid) {
            calls.made().add(paid);
        }

        @JetStreamHandler
        void refunded(Refunded refunded) {
            calls.made().add(refunded);
        }

        @JetStreamHandler
        void text(String text) {
            calls.made().add(text);
        }

        @JetStreamHandler
        void number(int number) {
            calls.made().add(number);
        }

        @JetStreamHandler(isDefault = true)
        void other(@Payload(required = false) @Nullable Map<String, Object> payload) {
            calls.made().add("other " + payload);
        }
    }

    @Autowired
    JetStreamOperations jetStream;

    @Autowired
    NatsOperations core;

    @Autowired
    TransactionalPublisher publisher;

    @Autowired
    Calls calls;

    @BeforeEach
    void forgetCalls() {
        calls.made().clear();
    }

    private List<Object> awaitCalls(int count) {
        return Awaitility.await().atMost(Duration.ofMinutes(1)).until(calls::made, made -> made.size() >= count);
    }

    @Test
    void shouldPublishWithAKeyOrWithNoneForNull() {
        jetStream.publish("habits.keys", "ann", "1");
        jetStream.publishAsync("habits.keys", "bö", "2").join();
        jetStream.publish("habits.keys", null, "3");
        jetStream.publishAsync("habits.keys", null, "4").join();
        publisher.publishInOrder(null, "habits.keys", "5");
        core.to("habits.keys").key(null).payload("6").publish();

        assertThat(awaitCalls(6)).containsExactly("ann:1", "bö:2", "null:3", "null:4", "null:5", "null:6");
    }

    @Test
    void shouldStoreTheResultsForEqualSequencesOfTwoStreams() {
        jetStream.publish("north.weather", "snow");
        jetStream.publish("south.weather", "snow");

        assertThat(awaitCalls(2)).containsExactlyInAnyOrder("snow in NORTH", "snow in SOUTH");
    }

    @Test
    void shouldChooseTheMethodByTheSendersClass() {
        jetStream.publish("habits.classes", new Paid(1));
        publisher.publish("habits.classes", new Refunded(2));
        jetStream.publish("habits.classes", "three");
        jetStream.publish("habits.classes", 4);
        jetStream.publish("habits.classes", new Unknown(5));
        jetStream.publish("habits.classes", null);

        assertThat(awaitCalls(6))
                .containsExactly(new Paid(1), new Refunded(2), "three", 4, "other {cents=5}", "other null");
    }

    @Test
    void shouldNotTakeACopiedHeaderForTheClassOfANewPayload() {
        jetStream.publish("habits.refunds", new Paid(7));

        assertThat(awaitCalls(1)).containsExactly(new Refunded(7));
    }

    @Test
    void shouldKeepACopiedClassOnlyForAnUnchangedText() {
        jetStream.publish("habits.relay", new Paid(7));
        jetStream.publish("habits.relay", new Paid(-7));

        assertThat(awaitCalls(2)).startsWith(new Paid(7)).last().asString().contains("it has no header Payload-Class");
    }

    @Test
    void shouldNotLeaveJsonWithoutHeadersToTheDefaultMethod() {
        jetStream.publish("habits.classes", "{\"cents\":8}".getBytes(UTF_8));

        assertThat(awaitCalls(1)).singleElement().asString().contains("it has no header Payload-Class");
    }

    @Test
    void shouldNotTakeATextForTheKeyOfItsHeaders() {
        Headers headers = new Headers().put("tenant", "acme");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> jetStream.publish("habits.unread", "text", headers))
                .withMessageContaining(".headers(headers)");
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        jetStream.publishAsync("habits.unread", "text", headers).join());
    }

    @Test
    void shouldNotLeaveAnObjectOfAnUnnamedClassToTheDefaultMethod() {
        jetStream
                .to("habits.classes")
                .header(NatsHeaders.CONTENT_TYPE, "application/json")
                .payload("{\"cents\":8}")
                .publish();

        assertThat(awaitCalls(1)).singleElement().asString().contains("it has no header Payload-Class");
    }
}
