package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** What a user does with the stream EVENTS and the bucket B of an {@link Installation}, and what has to come of it wherever they are. */
final class StreamUser {
    /** Each use has a subject of its own, so that their order does not matter. */
    enum Use {
        PUBLISH,
        PULL,
        PUSH,
        DIRECT_GET,
        KEY_VALUE,
        MIRROR,
        SOURCE,
        ATOMIC_BATCH,
        FAST_BATCH
    }

    private static final Duration ATTEMPT = Duration.ofSeconds(2);
    private static final int COUNT = 3;

    private final Installation installation;
    private final Connection owner;
    private final Connection user;

    StreamUser(Installation installation, Connection owner, Connection user) {
        this.installation = installation;
        this.owner = owner;
        this.user = user;
    }

    /** Creates both, and waits until the servers know all ways to them. */
    void prepare() {
        String more = "'allow_direct':true,'num_replicas':" + installation.replicas();
        repeat(
                owner,
                "$JS.API.STREAM.CREATE.EVENTS",
                "{'name':'EVENTS','subjects':['events.*'],'allow_atomic':true,'allow_batched':true," + more + "}");
        repeat(
                owner,
                "$JS.API.STREAM.CREATE.KV_B",
                "{'name':'KV_B','subjects':['$KV.B.>'],'max_msgs_per_subject':1," + more + "}");
        repeat(user, installation.api() + ".STREAM.INFO.EVENTS", "");
        repeat(user, installation.inlet() + ".ready", "");
        repeat(user, installation.keyPrefix() + "$KV.B.ready", "");
    }

    void run(Use use) throws InterruptedException {
        String name = use.name();
        switch (use) {
            case PUBLISH -> publishOnce(name);
            case PULL -> pull(name);
            case PUSH -> push(name);
            case DIRECT_GET -> {
                publish(name);
                assertLast("EVENTS", "events." + name, name + COUNT);
            }
            case KEY_VALUE -> {
                assertThat(json(ask(installation.keyPrefix() + "$KV.B.key", new Headers(), "value"))
                                .path("stream")
                                .asString())
                        .isEqualTo("KV_B");
                assertLast("KV_B", "$KV.B.key", "value");
            }
            case MIRROR -> copy(name, "'mirror':%s");
            case SOURCE -> copy(name, "'sources':[%s]");
            case ATOMIC_BATCH -> atomicBatch(name);
            case FAST_BATCH -> fastBatch(name);
        }
    }

    private void publish(String name) throws InterruptedException {
        for (int i = 1; i <= COUNT; i++) {
            JsonNode ack = json(ask(installation.inlet() + '.' + name, new Headers().add("Number", "" + i), name + i));
            assertThat(ack.path("stream").asString()).as("%s", ack).isEqualTo("EVENTS");
        }
    }

    /** A message that finds two ways is stored twice, and a request that does is answered twice. */
    private void publishOnce(String name) throws InterruptedException {
        publish(name);
        Subscription answers = send(
                installation.api() + ".STREAM.INFO.EVENTS", new Headers(), "{'subjects_filter':'events." + name + "'}");
        assertThat(json(next(answers)).at("/state/subjects/events." + name).asInt(0))
                .isEqualTo(COUNT);
        repeat(user, installation.api() + ".STREAM.INFO.EVENTS", "");
        assertThat(answers.getPendingMessageCount()).as("further answers").isZero();
    }

    private void pull(String name) throws InterruptedException {
        publish(name);
        createConsumer(name, "");
        String subject = installation.api() + ".CONSUMER.MSG.NEXT.EVENTS." + name;
        // The consumer's answer has not waited until every server knows who listens to its pulls.
        Subscription pulled = Await.success(() -> "a pull", () -> {
            Subscription attempt = send(subject, new Headers(), "{'batch':1,'expires':500000000}");
            assertDelivered(required(attempt.nextMessage(ATTEMPT)), name, 1);
            return send(subject, new Headers(), "{'batch':" + (COUNT - 1) + "}");
        });
        for (int i = 2; i <= COUNT; i++) {
            assertDelivered(next(pulled), name, i);
        }
        awaitAcknowledged(name);
    }

    private void push(String name) throws InterruptedException {
        publish(name);
        Subscription pushed = user.subscribe("deliver." + name);
        createConsumer(name, ",'deliver_subject':'deliver." + name + "'");
        for (int i = 1; i <= COUNT; i++) {
            assertDelivered(next(pushed), name, i);
        }
        awaitAcknowledged(name);
    }

    private void createConsumer(String name, String more) {
        repeat(
                user,
                installation.api() + ".CONSUMER.CREATE.EVENTS." + name,
                "{'stream_name':'EVENTS','config':{'durable_name':'%1$s','ack_policy':'explicit','filter_subject':'events.%1$s'%2$s}}"
                        .formatted(name, more));
    }

    private void assertDelivered(Message message, String name, int number) {
        assertThat(message.getSubject()).isEqualTo("events." + name);
        assertThat(text(message)).isEqualTo(name + number);
        assertThat(message.getHeaders().keySet()).contains("Number");
        assertThat(message.metaData().consumerSequence()).isEqualTo(number);
        Await.success(
                () -> "the acknowledgement",
                () -> required(user.request(message.getReplyTo(), bytes("+ACK"), ATTEMPT)));
    }

    private void awaitAcknowledged(String name) {
        Await.until(
                "the ack floor",
                () -> repeat(user, installation.api() + ".CONSUMER.INFO.EVENTS." + name, "")
                                .at("/ack_floor/consumer_seq")
                                .asInt(0)
                        == COUNT);
    }

    /** A replica of nats-server may answer before it has the message. */
    private void assertLast(String stream, String subject, String expected) {
        Message last = Await.success(() -> "the last message of " + subject, () -> {
            Message answer = required(
                    user.request(installation.api() + ".DIRECT.GET." + stream + '.' + subject, new byte[0], ATTEMPT));
            return required(text(answer).equals(expected) ? answer : null);
        });
        assertThat(last.getHeaders().getFirst("Nats-Subject")).isEqualTo(subject);
    }

    private void copy(String name, String form) throws InterruptedException {
        if (!installation.userHasJetStream()) {
            return;
        }
        publish(name);
        String external =
                installation.isExternal() ? ",'external':{'api':'" + installation.api() + "','deliver':'deliver'}" : "";
        String origin = "{'name':'EVENTS','filter_subject':'events." + name + "'" + external + "}";
        repeat(user, "$JS.API.STREAM.CREATE." + name, "{'name':'" + name + "'," + form.formatted(origin) + "}");
        publish(name);
        Await.until(
                "the copies",
                () -> repeat(user, "$JS.API.STREAM.INFO." + name, "")
                                .at("/state/messages")
                                .asInt()
                        == 2 * COUNT);
        JsonNode last = repeat(user, "$JS.API.STREAM.MSG.GET." + name, "{'last_by_subj':'events." + name + "'}");
        assertThat(Base64.getDecoder().decode(last.at("/message/data").asString()))
                .isEqualTo(bytes(name + COUNT));
        // A mirror answers direct gets for its origin, also those that its filter leaves out.
        ask("$JS.API.STREAM.DELETE." + name, new Headers(), "");
    }

    private void atomicBatch(String name) throws InterruptedException {
        String subject = installation.inlet() + '.' + name;
        assertThat(text(ask(subject, partOf(name, 1), "first"))).isEmpty();
        user.publish(subject, partOf(name, 2), bytes("second"));
        assertCommitted(json(ask(subject, partOf(name, COUNT).add("Nats-Batch-Commit", "1"), "last")), name);
    }

    private static Headers partOf(String batch, int sequence) {
        return new Headers().add("Nats-Batch-Id", batch).add("Nats-Batch-Sequence", "" + sequence);
    }

    private void fastBatch(String name) throws InterruptedException {
        String inbox = user.createInbox();
        Subscription answers = user.subscribe(inbox + ".>");
        for (int sequence = 1; sequence <= COUNT; sequence++) {
            int startAppendOrCommit = sequence - 1;
            user.publish(
                    installation.inlet() + '.' + name,
                    "%s.%s.10.fail.%d.%d.$FI".formatted(inbox, name, sequence, startAppendOrCommit),
                    bytes(name));
        }
        JsonNode answer = json(next(answers));
        while (answer.path("type").asString("").equals("ack")) {
            answer = json(next(answers));
        }
        assertCommitted(answer, name);
    }

    private static void assertCommitted(JsonNode ack, String batch) {
        assertThat(ack.path("batch").asString("")).as("%s", ack).isEqualTo(batch);
        assertThat(ack.path("count").asInt(0)).as("%s", ack).isEqualTo(COUNT);
    }

    // ---- requests ----

    /** Asks until there is an answer without an error. */
    private static JsonNode repeat(Connection client, String subject, String body) {
        return Await.success(() -> subject, () -> {
            JsonNode answer = json(required(client.request(subject, bytes(body), ATTEMPT)));
            if (answer.has("error")) {
                throw new IOException(answer.toString());
            }
            return answer;
        });
    }

    /** Asks once. */
    private Message ask(String subject, Headers headers, String body) throws InterruptedException {
        return next(send(subject, headers, body));
    }

    /** The inbox is new, so that other servers may learn of it only with the request. */
    private Subscription send(String subject, Headers headers, String body) {
        Subscription inbox = user.subscribe(user.createInbox());
        user.publish(subject, inbox.getSubject(), headers, bytes(body));
        return inbox;
    }

    private static Message next(Subscription subscription) throws InterruptedException {
        return required(subscription.nextMessage(Await.LIMIT));
    }

    private static Message required(@Nullable Message message) {
        if (message == null || message.isStatusMessage()) {
            throw new IllegalStateException("No answer: " + (message == null ? "timeout" : message.getStatus()));
        }
        return message;
    }

    private static JsonNode json(Message message) {
        return GoJson.tree(message.getData());
    }

    private static String text(Message message) {
        return new String(message.getData(), StandardCharsets.UTF_8);
    }

    private static byte[] bytes(String text) {
        return JetStreamWire.quoted(text).getBytes(StandardCharsets.UTF_8);
    }
}
