package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.core.NatsHeaders.MESSAGE_KEY;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.core.ReceivedMessage;
import dev.natsbroker.spring.exchange.NatsExchange;
import dev.natsbroker.spring.exchange.NatsExchangeProxyFactory;
import dev.natsbroker.spring.reactive.ReactiveJetStreamOperations;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import io.nats.client.Connection;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.impl.Headers;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.test.context.TestPropertySource;

/** On every way to publish, the key travels with a message, and a received message's instructions do not. */
@NatsApplicationTest
@TestPropertySource(
        properties = {
            "nats.jetstream.streams.HEADERS.subjects=headers.>",
            "nats.jetstream.streams.HEADERS.storage=memory",
            "nats.jetstream.streams.HEADERS.allow-atomic-publish=true"
        })
@Tag("full")
class MessageHeadersTest {
    private static final String ID = "Nats-Msg-Id";
    private static final String OUT = "headers.out";
    private static final String KEY = " Köln 50%\r\n\uD83D ";

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Listeners.class)
    static class Application {}

    record Received(Message<String> message, Headers headers, String id) {}

    interface Client {
        @NatsExchange(OUT)
        void send(String payload, @Header(MESSAGE_KEY) String key);

        @NatsExchange(OUT)
        void send(
                String payload, @org.springframework.messaging.handler.annotation.Headers Map<String, Object> headers);
    }

    static class Listeners {
        final BlockingQueue<Received> in = new LinkedBlockingQueue<>();
        final BlockingQueue<Message<String>> out = new LinkedBlockingQueue<>();

        @JetStreamListener(stream = "HEADERS", consumer = "in", subjects = "headers.in")
        void in(Message<String> message, Headers headers, @Header(ID) String id) {
            in.add(new Received(message, headers, id));
        }

        @JetStreamListener(stream = "HEADERS", consumer = "out", subjects = OUT, batch = true)
        void out(List<Message<String>> messages) {
            out.addAll(messages);
        }

        @JetStreamListener(
                stream = "HEADERS",
                consumer = "pipe",
                subjects = "headers.pipe",
                maxAttempts = "1",
                deadLetter = OUT)
        @SendTo(OUT)
        Object pipe(String text) {
            if (text.equals("poison")) {
                throw new IllegalArgumentException(text);
            }
            return text.equals("rekey") ? keyed("other") : text;
        }

        @Subscribe("core.headers.pipe")
        @SendTo(OUT)
        String corePipe(String text) {
            return text;
        }
    }

    @Autowired
    private Listeners listeners;

    @Autowired
    private Connection connection;

    @Autowired
    private JetStreamOperations jetStream;

    @Autowired
    private NatsOperations nats;

    @Autowired
    private ReactiveJetStreamOperations reactive;

    @Autowired
    private TransactionalPublisher events;

    private static Message<String> keyed(String key) {
        return MessageBuilder.withPayload("text").setHeader(MESSAGE_KEY, key).build();
    }

    private Client client() {
        return new NatsExchangeProxyFactory(nats).createClient(Client.class);
    }

    private Map<String, Object> next() throws InterruptedException {
        return Objects.requireNonNull(listeners.out.poll(LIMIT.toMillis(), MILLISECONDS), "nothing was stored")
                .getHeaders();
    }

    private Received receive() throws InterruptedException {
        jetStream
                .to("headers.in")
                .payload("text")
                .key(KEY)
                .messageId(UUID.randomUUID().toString())
                .expectedStream("HEADERS")
                .header("nats-rollup", "all")
                .header("KV-Operation", "DEL")
                .header("Tenant", "acme")
                .publish();
        return Objects.requireNonNull(listeners.in.poll(LIMIT.toMillis(), MILLISECONDS));
    }

    private List<Consumer<Message<String>>> waysOfAMessage() {
        return List.of(
                message -> jetStream.publish(OUT, message),
                message -> jetStream.publishAsync(OUT, message),
                message -> jetStream.atomicBatch().add(OUT, message).commit(),
                message -> reactive.publish(OUT, message).block(LIMIT),
                message -> nats.publish(OUT, message),
                message -> events.publish(OUT, message),
                message -> client().send("text", message.getHeaders()));
    }

    private List<Consumer<Headers>> waysOfHeaders() {
        return List.of(
                headers -> jetStream.to(OUT).payload("text").headers(headers).publish(),
                headers -> nats.to(OUT).payload("text").headers(headers).publish(),
                headers -> events.publish(OUT, "text", headers));
    }

    @ParameterizedTest
    @ValueSource(strings = {KEY, ""})
    void shouldSendTheKeyOnEveryWay(String key) throws Exception {
        List<Runnable> ways = List.of(
                () -> jetStream.to(OUT).payload("text").key(key).publish(),
                () -> jetStream.to(OUT).payload("text").header(MESSAGE_KEY, key).publishAsync(),
                () -> jetStream
                        .atomicBatch()
                        .add(OUT, message -> message.payload("text").key(key))
                        .commit(),
                () -> nats.to(OUT).payload("text").key(key).publish(),
                () -> events.publishInOrder(key, OUT, keyed("replaced")),
                () -> client().send("text", key));
        for (Runnable way : ways) {
            way.run();
            assertThat(next()).containsEntry(MESSAGE_KEY, key);
        }
        for (Consumer<Message<String>> way : waysOfAMessage()) {
            way.accept(keyed(key));
            assertThat(next()).containsEntry(MESSAGE_KEY, key);
        }
    }

    @Test
    void shouldSendNoKeyUnlessOneIsStated() throws Exception {
        events.publish(OUT, "text");

        assertThat(next()).doesNotContainKeys(MESSAGE_KEY, "Nats-Msg-Key");
    }

    @Test
    void shouldSendTheLongestKey() throws Exception {
        String key = "k".repeat(32 * 1024);

        jetStream.to("headers.pipe").payload("poison").key(key).publish();

        assertThat(next()).containsEntry(MESSAGE_KEY, key);
    }

    @Test
    void shouldGiveResultsAndDeadLettersTheKeyOfTheirSource() throws Exception {
        jetStream.to("headers.pipe").payload("text").key(KEY).publish();
        assertThat(next()).containsEntry(MESSAGE_KEY, KEY);
        jetStream.to("headers.pipe").payload("poison").key(KEY).publish();
        assertThat(next()).containsEntry(MESSAGE_KEY, KEY);
        nats.to("core.headers.pipe").payload("text").key(KEY).publish();
        assertThat(next()).containsEntry(MESSAGE_KEY, KEY);
        jetStream.to("headers.pipe").payload("rekey").key(KEY).publish();
        assertThat(next()).containsEntry(MESSAGE_KEY, "other");
    }

    @Test
    void shouldPreferTheApplicationsKeyToACopiedOne() throws Exception {
        Headers received = receive().headers();
        Message<String> withKey =
                MessageBuilder.withPayload("").setHeader(MESSAGE_KEY, "own").build();

        jetStream.to(OUT).key("own").headers(received).publish();
        jetStream.to(OUT).headers(received).key("own").publish();
        jetStream.to(OUT).headers(received).payload(withKey).publish();

        assertThat(List.of(next(), next(), next()))
                .allSatisfy(headers -> assertThat(headers).containsEntry(MESSAGE_KEY, "own"));
    }

    @Test
    void shouldLetACopyChangeOrRemoveTheKey() throws Exception {
        Message<String> received = receive().message();

        jetStream.publish(
                OUT,
                MessageBuilder.fromMessage(received).setHeader(MESSAGE_KEY, 7).build());
        assertThat(next()).containsEntry(MESSAGE_KEY, "7");
        jetStream.publish(
                OUT,
                MessageBuilder.fromMessage(received)
                        .setHeader("Nats-Msg-Key", "%38")
                        .build());
        assertThat(next()).containsEntry(MESSAGE_KEY, "8");
        jetStream.publish(
                OUT,
                MessageBuilder.fromMessage(received).removeHeader(MESSAGE_KEY).build());
        assertThat(next()).doesNotContainKey(MESSAGE_KEY);
    }

    @Test
    void shouldLeaveCopiedInstructionsBehindOnEveryWay() throws Exception {
        Received received = receive();
        assertThat(received.message().getHeaders()).containsEntry(ID, received.id());

        for (Consumer<Message<String>> way : waysOfAMessage()) {
            way.accept(MessageBuilder.withPayload("copy")
                    .copyHeaders(received.message().getHeaders())
                    .build());
            assertCopyWithoutInstructions();
        }
        for (Consumer<Headers> way : waysOfHeaders()) {
            way.accept(received.headers());
            assertCopyWithoutInstructions();
            way.accept(new Headers(received.headers()).put("More", "1"));
            assertCopyWithoutInstructions();
        }
    }

    @Test
    void shouldLeaveTheInstructionsOfFetchedMessagesBehind() throws Exception {
        connection
                .jetStreamManagement()
                .addOrUpdateConsumer(
                        "HEADERS",
                        ConsumerConfiguration.builder()
                                .durable("fetch")
                                .filterSubject("headers.in")
                                .deliverPolicy(DeliverPolicy.New)
                                .build());
        receive();

        ReceivedMessage<String> fetched =
                jetStream.fetch("HEADERS", "fetch", 1, LIMIT, String.class).get(0);
        assertThat(fetched.getKey()).isEqualTo(KEY);
        jetStream
                .to(OUT)
                .payload("text")
                .headers(new Headers(fetched.getMessage().getHeaders()))
                .publish();
        assertCopyWithoutInstructions();
    }

    private void assertCopyWithoutInstructions() throws InterruptedException {
        assertThat(next())
                .containsEntry("Tenant", "acme")
                .containsEntry(MESSAGE_KEY, KEY)
                .doesNotContainKeys("Nats-Expected-Stream", "nats-rollup", "KV-Operation");
    }

    @Test
    void shouldKeepAnIdThatTheApplicationSets() throws Exception {
        Received received = receive();
        String id = Objects.requireNonNull(received.headers().getFirst(ID));

        assertThat(List.of(
                        jetStream
                                .to(OUT)
                                .messageId(id)
                                .headers(received.headers())
                                .publish(),
                        jetStream
                                .to(OUT)
                                .payload(received.message())
                                .messageId(id)
                                .publish(),
                        jetStream
                                .to(OUT)
                                .headers(new Headers(received.headers()).put(ID, id))
                                .publish(),
                        jetStream.publish(
                                OUT,
                                MessageBuilder.withPayload("").setHeader(ID, id).build()),
                        jetStream.publish(
                                OUT,
                                MessageBuilder.withPayload("")
                                        .setHeader(ID, received.id())
                                        .copyHeaders(received.message().getHeaders())
                                        .build())))
                .allMatch(ack -> ack.isDuplicate());

        jetStream.publish(
                OUT,
                MessageBuilder.fromMessage(received.message())
                        .setHeader(ID, id + "-2")
                        .build());
        assertThat(next()).containsEntry(ID, id + "-2");
    }
}
