package dev.natsbroker.broker.client;

import static dev.natsbroker.broker.client.ExtensionClient.errorOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class JnatsParallelKeysTest {
    private final JetStreamServer server = JetStreamServer.start();
    private final ExtensionClient client = new ExtensionClient(server.connect());

    @AfterEach
    void close() throws InterruptedException {
        client.connection().close();
        server.close();
    }

    private static String keys(String count) {
        return ",'max_ack_pending':1,'metadata':{'broker.parallel_keys':'" + count + "'}";
    }

    /** The first letter of a payload is its key. */
    private void create(String keys, String... payloads) {
        client.stream("CREATE", "S", "");
        client.consumer("S", "c", keys(keys));
        for (String payload : payloads) {
            publish("s." + payload, payload.substring(0, 1), payload);
        }
    }

    private void publish(String subject, String key, String payload) {
        client.request(subject, new Headers().put("Nats-Msg-Key", key), payload);
    }

    private List<Message> expect(String... payloads) throws InterruptedException {
        List<Message> messages = client.fetch("S", "c");
        assertThat(messages)
                .map(message -> new String(message.getData(), StandardCharsets.UTF_8))
                .containsExactly(payloads);
        return messages;
    }

    /** A fetch would not end while the consumer is at its limit. */
    private Subscription pull() {
        Subscription inbox = client.connection().subscribe(client.connection().createInbox());
        client.connection()
                .publish("$JS.API.CONSUMER.MSG.NEXT.S.c", inbox.getSubject(), "100".getBytes(StandardCharsets.UTF_8));
        return inbox;
    }

    private static Message next(Subscription pull, String payload) throws InterruptedException {
        Message message = pull.nextMessage(Await.LIMIT);
        assertThat(message.getData()).asString().isEqualTo(payload);
        return message;
    }

    @Test
    void shouldDeliverOneMessageOfEachKeyUpToTheNumberOfKeys() throws InterruptedException {
        create("2", "a1", "a2", "b1", "c1");
        Subscription pull = pull();

        Message first = next(pull, "a1");
        Message other = next(pull, "b1");
        client.answer(first, "-NAK");
        Message again = next(pull, "a1");
        client.answer(other, "+ACK");
        next(pull, "c1");
        client.answer(again, "+ACK");
        next(pull, "a2");
    }

    @Test
    void shouldTakeTheSubjectWithoutAHeaderAndAnySpellingOfAKey() throws InterruptedException {
        create("10");

        client.publish("s.x", "s.x", "s.y");
        publish("s.x", "a/b c", "plain");
        publish("s.y", "a%2fb%20c ", "encoded");

        expect("s.x", "s.y", "plain");
    }

    @Test
    void shouldFollowRemovalsUpdatesAndResets() throws InterruptedException {
        create("10", "a1", "a2", "a3", "a4", "b1", "b2");
        expect("a1", "b1");

        client.ask("$JS.API.STREAM.MSG.DELETE.S", "{'seq':2}");
        client.consumer("S", "c", keys("20"));
        expect();
        client.ask("$JS.API.STREAM.MSG.DELETE.S", "{'seq':1}");
        expect("a3");
        client.ask("$JS.API.CONSUMER.RESET.S.c", "");
        expect("a3", "b1");
    }

    @Test
    void shouldDropDeferredMessagesThatANewFilterExcludes() throws InterruptedException {
        create("10", "a1", "a2", "a3");
        Message first = expect("a1").get(0);

        client.consumer("S", "c", keys("10") + ",'filter_subjects':['s.a1','s.a3']");

        Subscription pull = pull();
        client.answer(first, "+ACK");
        next(pull, "a3");
    }

    /** This is also what a server does that takes the consumer over and does not know the setting. */
    @Test
    void shouldKeepTheOrderWhenTheSettingIsRemoved() throws InterruptedException {
        create("10", "a1", "a2", "a3", "b1", "b2");
        List<Message> first = expect("a1", "b1");

        client.consumer("S", "c", ",'max_ack_pending':1");

        Subscription pull = pull();
        client.answer(first.get(1), "+ACK");
        assertThat(client.info("c").path("num_deferred").asInt()).isEqualTo(3);
        client.answer(first.get(0), "+ACK");
        for (String payload : List.of("a2", "a3", "b2")) {
            Message message = next(pull, payload);
            assertThat(client.info("c").path("num_ack_pending").asInt()).isOne();
            client.answer(message, "+ACK");
        }
    }

    @Test
    void shouldLowerTheNumberToTheLimitOfTheStream() {
        client.stream("CREATE", "S", ",'consumer_limits':{'max_ack_pending':50}");

        assertThat(client.consumer("S", "c", keys("1000"))
                        .at("/config/metadata/broker.in_force.parallel_keys")
                        .asString())
                .isEqualTo("50");
        assertThat(errorOf(client.stream("UPDATE", "S", ",'consumer_limits':{'max_ack_pending':5}")))
                .isNotEmpty();
    }

    @Test
    void shouldRejectWhatWouldNotKeepTheOrder() {
        create("10");

        assertThat(errorOf(client.consumer("S", "c", keys("10") + ",'max_ack_pending':2")))
                .contains("must be 1");
        assertThat(errorOf(client.consumer("S", "d", keys("10") + ",'ack_policy':'all'")))
                .contains("must be explicit");
        assertThat(errorOf(client.consumer("S", "d", keys("0")))).contains("positive whole number");
        assertThat(errorOf(client.consumer(
                        "S", "d", keys("10") + ",'max_ack_pending_per_subject':[{'max_ack_pending':1}]")))
                .contains("set one of them");
    }
}
