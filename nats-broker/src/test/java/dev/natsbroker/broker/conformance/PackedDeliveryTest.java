package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.conformance.JetStreamWire.Message;
import dev.natsbroker.broker.connection.ClientSnapshot;
import dev.natsbroker.broker.connection.ClientSnapshot.Traffic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** A client that asks for packs sees what it would see without them, and gets none where something acts on single messages. */
class PackedDeliveryTest extends JetStreamConformance {
    private static final String PACKS = ",'pack_bytes':1000000";
    private static final String NEXT = "$JS.API.CONSUMER.MSG.NEXT.S.C";

    @Override
    String[] conf() {
        return new String[] {"""
            max_payload: 8192
            no_auth_user: own
            accounts {
              OWN {
                jetstream: enabled
                users: [
                  { user: own, password: p }
                  { user: counted, password: p }
                  { user: denied, password: p, permissions: { subscribe: { deny: "S.secret" } } }
                  { user: responder, password: p, permissions: { publish: "$JS.API.>", allow_responses: true } }
                ]
                exports: [ { service: "$JS.API.CONSUMER.MSG.NEXT.S.C", response_type: stream }, { stream: "shared.>" } ]
              }
              GUEST {
                users: [ { user: guest, password: p } ]
                imports: [
                  { service: { account: OWN, subject: "$JS.API.CONSUMER.MSG.NEXT.S.C" } }
                  { stream: { account: OWN, subject: "shared.>" } }
                ]
              }
            }
            """};
    }

    @BeforeEach
    void deleteStream() {
        assumeFalse(TestServer.isReference());
        js.api("STREAM.DELETE.S", "");
    }

    private void fill(int messages, String stream, String consumer) {
        js.stream("S", stream);
        js.consumer("S", "C", consumer);
        IntStream.rangeClosed(1, messages).forEach(number -> js.publish("S.a", "m" + number));
    }

    private JetStreamWire login(String user) {
        return new JetStreamWire(server, "\"user\":\"" + user + "\"", "\"pass\":\"p\"", "\"headers\":true");
    }

    private void pullTo(String inbox, int batch) {
        String body = JetStreamWire.quoted("{'batch':" + batch + PACKS + "}");
        js.raw("PUB " + NEXT + " " + inbox + " " + body.length() + "\r\n" + body + "\r\n");
    }

    private static List<Message> take(JetStreamWire client, int sid, int count) {
        return IntStream.range(0, count).mapToObj(each -> client.next(sid)).toList();
    }

    private List<Message> pull(JetStreamWire client, int batch) {
        return take(client, client.pull("S", "C", "{'batch':" + batch + PACKS + "}"), batch);
    }

    private static void assertSingles(JetStreamWire client, List<Message> messages) {
        assertThat(messages).extracting(Message::payload).containsExactly("m1", "m2", "m3");
        assertThat(client.packs()).isEmpty();
    }

    private int ackPending() {
        return js.info("S", "C").path("num_ack_pending").asInt();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'max_deliver':3",
                "'headers_only':true",
                "'filter_subject':'S.1'",
                "'max_ack_pending':25",
                "'ack_policy':'all'",
                "'ack_policy':'none'"
            })
    @Tag("full")
    void shouldShowTheSameWithAndWithoutPacks(String config) {
        long seed = config.hashCode();
        Random random = new Random(seed);
        fill(0, "'storage':'file'", config);
        js.consumer("S", "D", config);
        for (int i = 0; i < 200; i++) {
            String payload = "x".repeat(random.nextInt(random.nextInt(10) == 0 ? 6000 : 60));
            js.post("S." + random.nextInt(2), payload, random.nextBoolean() ? new String[] {"N: " + i} : new String[0]);
        }
        js.publish("S.1", "last");

        try (JetStreamWire plain = login("own");
                JetStreamWire packed = login("own")) {
            assertThat(consume(packed, "C", PACKS, new Random(seed)))
                    .as("seed %d", seed)
                    .isEqualTo(consume(plain, "D", "", new Random(seed)));
            assertThat(packed.packs()).isNotEmpty();
            assertThat(plain.packs()).isEmpty();
        }
    }

    /** Everything that a client sees while it pulls, naks and acknowledges at random. */
    private static List<String> consume(JetStreamWire client, String consumer, String packs, Random random) {
        List<String> seen = new ArrayList<>();
        for (int round = 0; round < 20; round++) {
            int batch = 1 + random.nextInt(20);
            int maxBytes = random.nextBoolean() ? 0 : 100 + random.nextInt(9000);
            int sid = client.pull(
                    "S", consumer, "{'no_wait':true,'batch':" + batch + ",'max_bytes':" + maxBytes + packs + "}");
            List<Message> messages = new ArrayList<>();
            Message message;
            do {
                message = client.next(sid);
                seen.add(message.toString().replace(".S." + consumer + ".", ".").replace(client.inbox(sid), ""));
            } while (message.status().isEmpty() && messages.add(message) && (messages.size() < batch || maxBytes > 0));
            if (client.info("S", consumer).path("num_ack_pending").asInt() > 0) {
                settle(client, messages, !packs.isEmpty(), random);
            }
            JsonNode info = client.info("S", consumer);
            for (String field :
                    List.of("delivered", "ack_floor", "num_ack_pending", "num_redelivered", "num_pending")) {
                seen.add(field + info.path(field));
            }
        }
        return seen;
    }

    private static void settle(JetStreamWire client, List<Message> messages, boolean inBulk, Random random) {
        List<Message> acked = new ArrayList<>();
        for (Message message : messages) {
            if (random.nextInt(6) == 0) {
                client.ack(message, "-NAK");
            } else {
                acked.add(message);
            }
        }
        acked.sort(Comparator.comparingLong(message -> Long.parseLong(message.sequence())));
        if (inBulk && !acked.isEmpty()) {
            List<String> sequences = acked.stream().map(Message::sequence).toList();
            client.ack(acked.get(acked.size() - 1), "+ACKS " + String.join(",", sequences));
        } else {
            acked.forEach(message -> client.ack(message, "+ACK"));
        }
    }

    @Test
    void shouldSendALoneMessageAsItself() {
        fill(5, "", "'max_ack_pending':1");

        Message message = js.next(js.pull("S", "C", "{'batch':5" + PACKS + "}"));

        assertThat(message).returns("S.a", Message::subject).returns("m1", Message::payload);
        assertThat(message.reply()).matches("\\$JS\\.ACK\\.S\\.C\\.1\\.1\\.1\\.\\d+\\.4");
        assertThat(js.packs()).isEmpty();
    }

    @Test
    void shouldKeepPacksWithinTheSizeAskedForAndMaxPayload() {
        fill(4, "", "");
        IntStream.range(0, 6).forEach(each -> js.publish("S.a", "x".repeat(2500)));

        take(js, js.pull("S", "C", "{'batch':4,'pack_bytes':120}"), 4);
        pull(js, 6);

        assertThat(js.packs()).containsExactly(2, 2, 3, 3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",'metadata':{'broker.dead_letter':'dead.c'}"})
    void shouldShareMessagesEquallyAmongWaitingRequests(String deadLetters) {
        fill(10, "", "'pause_until':'2100-01-01T00:00:00Z'" + deadLetters);
        List<Integer> pulls = IntStream.range(0, 3)
                .mapToObj(each -> js.pull("S", "C", "{'batch':100" + PACKS + "}"))
                .toList();

        js.api("CONSUMER.PAUSE.S.C", "{}");

        assertThat(take(js, pulls.get(0), 4)).extracting(Message::sequence).containsExactly("1", "2", "3", "10");
        assertThat(take(js, pulls.get(1), 3)).extracting(Message::sequence).containsExactly("4", "5", "6");
        assertThat(take(js, pulls.get(2), 3)).extracting(Message::sequence).containsExactly("7", "8", "9");
        assertThat(js.packs()).containsExactly(3, 3, 3);
    }

    @Test
    void shouldAlternateWithARequestThatAsksForNoPacks() {
        fill(4, "", "'pause_until':'2100-01-01T00:00:00Z'");
        int packed = js.pull("S", "C", "{'batch':100" + PACKS + "}");
        int plain = js.pull("S", "C", "{'batch':100}");

        js.api("CONSUMER.PAUSE.S.C", "{}");

        assertThat(take(js, packed, 2)).extracting(Message::sequence).containsExactly("1", "3");
        assertThat(take(js, plain, 2)).extracting(Message::sequence).containsExactly("2", "4");
    }

    @Test
    void shouldGiveEachPackedMessageThePin() {
        fill(3, "", "'priority_policy':'pinned_client','priority_groups':['g']");

        List<Message> messages = take(js, js.pull("S", "C", "{'batch':3,'group':'g'" + PACKS + "}"), 3);

        assertThat(messages).extracting(Message::headers).allMatch(headers -> headers.contains("Nats-Pin-Id: "));
        assertThat(js.packs()).containsExactly(3);
    }

    @Test
    void shouldNotLetAPackPassADeniedSubject() {
        fill(3, "", "");
        js.publish("S.secret", "hidden");
        try (JetStreamWire denied = login("denied")) {
            int sid = denied.pull("S", "C", "{'batch':4" + PACKS + "}");

            assertSingles(denied, take(denied, sid, 3));
            denied.expectNothing(sid, "S");
        }
    }

    @Test
    void shouldLetAResponsePermitAcknowledgeOnlyItsOwnMessage() {
        fill(3, "", "");
        try (RawClient responder = server.connect("\"user\":\"responder\"", "\"pass\":\"p\"", "\"headers\":true")) {
            responder.send("SUB in 1\r\nPUB " + NEXT + " in 29\r\n{\"batch\":3,\"pack_bytes\":4096}\r\n");
            responder.readUntil("m2");
            String ack = responder.readLine().split(" ", -1)[3];
            responder.expect("m3\r\n").send("PUB " + ack + " 9\r\n+ACKS 1-3\r\n");

            assertThat(responder.readLine()).contains("Permissions Violation for Publish");
            responder.send("PUB " + ack + " in 4\r\n+ACK\r\n").expect("MSG in 1 0\r\n");
            assertThat(ackPending()).isEqualTo(2);
        }
    }

    @Test
    void shouldSendSingleMessagesThroughAServiceImport() {
        fill(3, "", "");
        try (JetStreamWire guest = login("guest")) {
            assertSingles(guest, pull(guest, 3));
        }
    }

    @Test
    void shouldSendSingleMessagesThroughAStreamImport() {
        fill(3, "", "");
        try (JetStreamWire guest = login("guest")) {
            int sid = guest.listen("shared.in");
            pullTo("shared.in", 3);

            assertSingles(guest, take(guest, sid, 3));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"in.*", "in.a workers"})
    void shouldSendSingleMessagesIfAnotherSubscriberListens(String other) {
        fill(3, "", "");
        int second = js.listen(other);
        int first = js.listen("in.a");

        pullTo("in.a", 3);

        assertSingles(js, take(js, first, 3));
        assertSingles(js, take(js, second, 3));
    }

    @Test
    void shouldLetAStreamCaptureSingleMessages() {
        fill(3, "", "");
        js.stream("CAPTURE", "");

        pullTo("CAPTURE.in", 3);

        until("three messages", () -> js.state("CAPTURE").path("messages").asInt() == 3);
        assertThat(js.stored("CAPTURE", 3).payload()).isEqualTo("m3");
    }

    @Test
    void shouldKeepTheLimitOfAnAutoUnsubscribe() {
        fill(5, "", "");
        int sid = js.listen("in");
        js.raw("UNSUB " + sid + " 3\r\n");

        pullTo("in", 5);

        assertSingles(js, take(js, sid, 3));
        js.expectNothing(sid, "S");
        assertThat(ackPending()).isEqualTo(3);
    }

    @Test
    void shouldRemoveNothingThatFindsNoReceiver() {
        fill(3, "'retention':'interest'", "'ack_policy':'none'");

        pullTo("nobody", 3);

        assertThat(js.info("S", "C").path("num_pending").asInt()).isEqualTo(3);
        assertThat(pull(js, 3)).extracting(Message::payload).containsExactly("m1", "m2", "m3");
        assertThat(js.packs()).containsExactly(3);
        until("the removal", () -> js.state("S").path("messages").asInt() == 0);
    }

    @Test
    void shouldCountThePackedMessagesOfAConnection() {
        fill(3, "", "");
        try (JetStreamWire client = login("counted")) {
            pull(client, 3);

            assertThat(client.packs()).containsExactly(3);
            ClientSnapshot counted = Packs.snapshotOf(server, "counted");
            assertThat(counted.traffic()).returns(3L, Traffic::outMessages).returns(6L, Traffic::outBytes);
            assertThat(counted.subscriptionList().get(0).delivered()).isEqualTo(3);
        }
    }

    @Test
    void shouldRemoveAndSampleWhatIsAcknowledgedInBulk() {
        fill(6, "'retention':'workqueue'", "'sample_freq':'100%'");
        int samples = js.listen("$JS.EVENT.METRIC.CONSUMER.ACK.S.C");

        js.ack(pull(js, 6).get(4), "+ACKS 1-2,4-5");

        assertThat(take(js, samples, 4))
                .extracting(sample ->
                        sample.json().path("stream_seq") + "/" + sample.json().path("consumer_seq"))
                .containsExactly("1/1", "2/2", "4/4", "5/5");
        assertThat(ackPending()).isEqualTo(2);
        until("the removal", () -> js.state("S").path("messages").asInt() == 2);
    }

    @Test
    void shouldIgnoreAMalformedBulkAckAsAWhole() {
        fill(3, "", "");
        Message last = pull(js, 3).get(2);
        String beyond = "$JS.ACK.S.C.1.65537.3.1.0";

        List<Integer> unconfirmed = new ArrayList<>(List.of(js.request(beyond, "+ACKS 1-65537")));
        for (String ranges : List.of(
                "", "1,", "1,3,", ",3", "1-2", "2,1,3", "1-2,2-3", "2-1,3", "0-3", "1-x,3", "1--3", "1, 3", "1-4")) {
            unconfirmed.add(js.request(last.reply(), "+ACKS " + ranges));
        }
        js.ack(last, "+WPI");

        unconfirmed.forEach(js::expectNothing);
        assertThat(ackPending()).isEqualTo(3);
    }
}
