package dev.natsbroker.broker.client;

import static dev.natsbroker.broker.client.ExtensionClient.errorOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

@Tag("full")
class JnatsDeadLettersTest {
    private static final String DEAD = to("dead.{stream}.{consumer}");

    private final JetStreamServer server = JetStreamServer.start("""
        accounts {
          A { jetstream: enabled, exports: [{service: "$JS.API.>"}], users: [{user: admin, password: p},
              {user: limited, password: p, permissions: {publish: {deny: "dead.S.secret"}}}] }
          B { imports: [{service: {account: A, subject: "$JS.API.>"}}], users: [{user: importer, password: p}] }
        }""");
    private final List<Connection> connections = new ArrayList<>();
    private final ExtensionClient client = connect("admin");

    private ExtensionClient connect(String user) {
        Connection connection = server.connect(options -> options.userInfo(user, "p"));
        connections.add(connection);
        return new ExtensionClient(connection);
    }

    private static String to(String subject) {
        return ",'metadata':{'broker.dead_letter':'" + subject + "'}";
    }

    @AfterEach
    void close() throws InterruptedException {
        for (Connection connection : connections) {
            connection.close();
        }
        server.close();
    }

    private void create(String retention) {
        client.stream("CREATE", "S", ",'retention':'" + retention + "'" + DEAD);
        client.stream("CREATE", "DEAD", "");
        client.consumer("DEAD", "reader", "");
        client.consumer("S", "c", ",'max_deliver':1");
    }

    private void failAll(String ack) throws InterruptedException {
        client.fetch("S", "c").forEach(message -> client.answer(message, ack));
        Await.until(
                "nothing is held",
                () -> client.info("c").path("num_ack_pending").asInt() == 0);
    }

    @Test
    void shouldStoreTheMessageWithItsHeadersAndTheReason() throws InterruptedException {
        create("workqueue");
        client.request("s.a", new Headers().put("Own", "kept").put("Nats-Expected-Stream", "S"), "text");

        failAll("+TERM {'cause':'Boom','message':'two\\r\\nlines'}");

        Message letter = client.fetch("DEAD", "reader").get(0);
        assertThat(letter.getSubject()).isEqualTo("dead.S.c");
        assertThat(letter.getData()).asString().isEqualTo("text");
        assertThat(letter.getHeaders().getFirst("Own")).isEqualTo("kept");
        assertThat(List.of("Subject", "Stream", "Sequence", "Consumer", "Deliveries", "Cause", "Message"))
                .map(name -> letter.getHeaders().getFirst("Nats-Dead-Letter-" + name))
                .containsExactly("s.a", "S", "1", "c", "1", "Boom", "two lines");
        assertThat(client.count("S")).isZero();
    }

    @Test
    void shouldTerminateWithoutADeadLetterOnRequest() throws InterruptedException {
        create("workqueue");
        var advisories = client.connection().subscribe("$JS.EVENT.ADVISORY.CONSUMER.MSG_TERMINATED.>");
        client.publish("s.a");

        failAll("+TERM {'dead_letter':false,'message':'spam'}");

        assertThat(advisories.nextMessage(Await.LIMIT).getData()).asString().contains("\"reason\":\"spam\"");
        assertThat(client.count("S")).isZero();
        assertThat(client.count("DEAD")).isZero();
    }

    @Test
    void shouldHoldMessagesWhileTheTargetIsMissingOrFull() throws InterruptedException {
        client.stream("CREATE", "S", ",'retention':'workqueue'");
        client.consumer("S", "c", DEAD);
        client.publish("s.a", "s.b");
        client.fetch("S", "c").forEach(message -> client.answer(message, "+TERM"));
        awaitHeld(2, "no stream captures dead.S.c");

        client.stream("CREATE", "DEAD", ",'max_msgs':1,'discard':'new'");
        awaitHeld(1, "maximum messages exceeded");
        assertThat(client.count("S")).isOne();

        client.stream("UPDATE", "DEAD", "");
        awaitHeld(0, "");
        assertThat(client.count("DEAD")).isEqualTo(2);
    }

    private void awaitHeld(int count, String error) {
        Await.until(count + " are held: " + error, () -> {
            JsonNode info = client.info("c");
            return info.path("num_dead_letters_held").asInt(0) == count
                    && info.path("dead_letter_error").asString("").contains(error);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"limits", "interest"})
    void shouldRedriveToTheFailedConsumerAlone(String retention) throws InterruptedException {
        create(retention);
        client.consumer("S", "other", to("none"));
        client.publish("s.a", "s.b", "s.c");
        client.fetch("S", "other").forEach(message -> client.answer(message, "+ACK"));
        failAll("-NAK");

        assertThat(client.redrive("{'filter':'dead.S.c','from':2,'to':2}")
                        .path("redriven")
                        .asInt())
                .isOne();

        List<Message> again = client.fetch("S", "c");
        assertThat(again).map(Message::getSubject).containsExactly("s.b");
        assertThat(again.get(0).metaData().deliveredCount()).isOne();
        assertThat(client.fetch("S", "other")).isEmpty();
        client.answer(again.get(0), "+TERM");
        Await.until(
                "its new dead letter has replaced the old one",
                () -> client.ask("$JS.API.STREAM.INFO.DEAD", "")
                        .path("state")
                        .toString()
                        .matches(".*\"messages\":3,.*\"last_seq\":4,.*"));
    }

    @Test
    void shouldSkipForgedDeadLettersAndTakeACopyOnce() throws InterruptedException {
        create("workqueue");
        client.publish("s.a");
        failAll("+TERM");
        Headers genuine = client.fetch("DEAD", "reader").get(0).getHeaders();
        client.ask("$JS.API.STREAM.DELETE.DEAD", "");
        Map<String, Headers> forged = Map.of(
                "other payload",
                genuine,
                "s.a",
                new Headers(genuine).put("Nats-Dead-Letter-Subject", "s.b"),
                "",
                new Headers());

        forged.forEach((payload, headers) -> assertThat(
                        redriveAlone(headers, payload).path("skipped").asInt())
                .isOne());
        assertThat(client.fetch("S", "c")).isEmpty();

        redriveAlone(genuine, "s.a");
        redriveAlone(genuine, "s.a");
        List<Message> again = client.fetch("S", "c");
        again.forEach(message -> client.answer(message, "+ACK"));
        redriveAlone(genuine, "s.a");
        assertThat(again).hasSize(1);
        assertThat(client.fetch("S", "c")).isEmpty();
    }

    /** In a new stream, which knows no message ids. */
    private JsonNode redriveAlone(Headers headers, String payload) {
        client.stream("CREATE", "DEAD", "");
        client.request("dead.S.c", headers, payload);
        JsonNode status = client.redrive("");
        client.ask("$JS.API.STREAM.DELETE.DEAD", "");
        return status;
    }

    @Test
    void shouldRunOneRedriveAtATimeUntilItIsCancelled() throws InterruptedException {
        create("limits");
        client.publish("s.a", "s.b", "s.c");
        failAll("+TERM");
        client.consumer("S", "c", ",'max_ack_pending':1");
        assertThat(errorOf(client.redriveStatus())).contains("none was started");
        assertThat(errorOf(client.ask("$BROKER.API.REDRIVE.START.DEAD", "{'filtre':'x'}")))
                .contains("filtre");

        client.ask("$BROKER.API.REDRIVE.START.DEAD", "{'rate':100}");
        Await.until("it waits for the consumer", () -> client.redriveStatus().has("reason"));

        assertThat(errorOf(client.ask("$BROKER.API.REDRIVE.START.DEAD", ""))).contains("one is running");
        assertThat(client.ask("$BROKER.API.REDRIVE.CANCEL.DEAD", "").toString())
                .contains("\"state\":\"cancelled\",\"redriven\":1,\"skipped\":0,\"remaining\":2");
    }

    @Test
    void shouldRequireThePermissionToPublish() {
        ExtensionClient limited = connect("limited");
        client.stream("CREATE", "S", "");

        assertThat(errorOf(limited.consumer("S", "c", DEAD))).isEmpty();
        assertThat(List.of(
                        limited.consumer("S", "secret", DEAD),
                        limited.consumer("S", "c", to("dead.S.secret")),
                        limited.stream("UPDATE", "S", DEAD),
                        limited.stream("CREATE", "T", to("dead.S.secret")),
                        limited.ask("$JS.API.STREAM.RESTORE.T", "{'config':{'name':'T'" + to("dead.S.secret") + "}}"),
                        connect("importer").consumer("S", "d", DEAD)))
                .allSatisfy(response -> assertThat(errorOf(response)).contains("needs the permission to publish"));
    }

    @Test
    void shouldRejectUnknownKeysBadSubjectsAndLoops() {
        create("limits");

        assertThat(List.of("", "a.*", "a b", "$JS.API.STREAM.DELETE.S", "{consumer}.x", "a.{subject}", "s.dead"))
                .allSatisfy(subject -> assertThat(errorOf(client.consumer("S", "d", to(subject))))
                        .contains("broker.dead_letter"));
        assertThat(errorOf(client.consumer("DEAD", "d", to("s.back")))).contains("loop");
        assertThat(errorOf(client.stream("CREATE", "OWN", ",'subjects':null" + to("OWN"))))
                .contains("loop");
        assertThat(errorOf(client.consumer("S", "d", ",'metadata':{'broker.dlq':'x'}")))
                .contains("broker.dlq");
        assertThat(errorOf(client.stream("UPDATE", "S", ",'metadata':{'broker.max_msgs_per_second':'0'}")))
                .contains("broker.max_msgs_per_second");
    }

    @Test
    void shouldEndALoopOfConsumersAfterOneRound() throws InterruptedException {
        client.stream("CREATE", "S", "");
        client.stream("CREATE", "DEAD", "");
        client.consumer("S", "c", DEAD);
        client.consumer("DEAD", "back", to("s.back"));
        client.publish("s.a");
        failAll("+TERM");
        client.answer(client.fetch("DEAD", "back").get(0), "+TERM");
        Await.until("it is back", () -> client.count("S") == 2);

        failAll("+TERM");

        assertThat(client.count("DEAD")).isOne();
        assertThat(client.info("c").path("num_exhausted").asInt()).isOne();
    }

    @Test
    void shouldWriteAnotherDeadLetterOfOneThatAClientHasSentBack() throws InterruptedException {
        create("workqueue");
        client.publish("s.a");
        failAll("-NAK");

        client.request("s.a", client.fetch("DEAD", "reader").get(0).getHeaders(), "s.a");
        failAll("-NAK");

        assertThat(client.count("DEAD")).isEqualTo(2);
        assertThat(client.count("S")).isZero();
    }

    @Test
    void shouldStoreADeadLetterWhateverItsSize() throws InterruptedException {
        create("workqueue");
        client.stream("UPDATE", "DEAD", ",'max_msg_size':100");
        client.request("s.a", new Headers().put("Baggage", "x".repeat(65_400)).put("Own", "kept"), "y".repeat(200));

        failAll("+TERM");

        Message letter = client.fetch("DEAD", "reader").get(0);
        assertThat(List.of("Own", "Nats-Dead-Letter-Left-Out"))
                .map(letter.getHeaders()::getFirst)
                .containsExactly("kept", "Baggage");
        assertThat(letter.getData()).hasSize(200);
        assertThat(client.request("dead.S.c", letter.getHeaders(), "y").getData())
                .asString()
                .contains("exceeds maximum");
    }

    @Test
    void shouldKeepTheDuplicateWindowForThePublishersOfADeadLetterStream() throws InterruptedException {
        create("workqueue");
        client.stream("UPDATE", "DEAD", ",'duplicate_window':100000000");
        client.publish("s.a");
        failAll("+TERM");

        Await.until("an id is accepted again", () -> {
            client.request("dead.own", new Headers().put("Nats-Msg-Id", "same"), "");
            return client.count("DEAD") == 3;
        });
    }

    @Test
    void shouldShowWhatIsInForce() {
        create("limits");
        String key = "/config/metadata/broker.in_force.";

        assertThat(client.info("c").at(key + "dead_letter").asString()).isEqualTo("dead.S.c");
        JsonNode stream = client.stream(
                "UPDATE", "S", ",'metadata':{'broker.max_bytes_per_second':'9','broker.in_force.dead_letter':'x'}");
        assertThat(stream.at(key + "max_bytes_per_second").asString()).isEqualTo("9");
        assertThat(List.of(stream, client.info("c")))
                .allMatch(info -> info.at(key + "dead_letter").isMissingNode());
    }
}
