package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.conformance.JetStreamWire.Message;
import dev.natsbroker.broker.runtime.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Readers of a stream wait while their client is behind. A client here reads only when the test takes a message, and the clock stands still. */
@Tag("full")
class SlowReaderTest extends JetStreamConformance {
    /** Together far more than {@code max_pending} and the socket's buffers. */
    private static final int COUNT = 200;

    private static final int SIZE = 128 << 10;
    private static final String ALL = "{'batch':500}";

    private final List<AutoCloseable> opened = new ArrayList<>();
    private long slowBefore;

    @Override
    TestServer start(String conf) {
        return EmbeddedServer.start(conf);
    }

    @Override
    String[] conf() {
        return new String[] {"""
            max_pending: 4MB
            websocket { listen: "127.0.0.1:-1", no_tls: true }
            leafnodes { listen: "127.0.0.1:-1" }
            accounts {
              OWN { jetstream: enabled, users: [{ user: own, password: p }]
                exports: [{ service: "$JS.API.CONSUMER.MSG.NEXT.>", response_type: stream }, { stream: shared }] }
              GUEST { users: [{ user: guest, password: p }]
                imports: [{ service: { account: OWN, subject: "$JS.API.CONSUMER.MSG.NEXT.S.*" } }, { stream: { account: OWN, subject: shared } }] }
            }
            no_auth_user: own
            """};
    }

    @BeforeAll
    void fillStream() {
        Random random = new Random(1);
        byte[] noise = new byte[SIZE / 4 * 3];
        try (JetStreamWire publisher = new JetStreamWire(server)) {
            publisher.stream("S", "");
            for (int i = 0; i < COUNT; i++) {
                random.nextBytes(noise); // a snapshot is compressed
                publisher.publish("S.a", Base64.getEncoder().encodeToString(noise));
            }
        }
    }

    @BeforeEach
    void countSlowConsumers() {
        slowBefore = server.slowConsumers();
    }

    @AfterEach
    void closeClients() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        opened.clear();
    }

    @Test
    void shouldSendAPullAsFastAsItsClientReads() {
        consumer("pull", "");
        JetStreamWire worker = client();

        int sid = worker.pull("S", "pull", ALL);

        awaitPause("pull");
        expectAll(worker, sid);
    }

    @Test
    void shouldWaitWithManySmallPulls() {
        consumer("small", "");
        JetStreamWire worker = client();
        int sid = worker.listen("small.inbox");

        worker.raw("PUB $JS.API.CONSUMER.MSG.NEXT.S.small small.inbox 1\r\n1\r\n".repeat(COUNT));

        awaitPause("small");
        expectAll(worker, sid);
    }

    @Test
    void shouldServeAnotherWorkerMeanwhile() {
        consumer("two", "");
        client().pull("S", "two", ALL);
        long sent = awaitPause("two");
        JetStreamWire healthy = client();

        int sid = healthy.pull("S", "two", "{'batch':500,'no_wait':true}");

        assertThat(countUntil(healthy, sid, "404 No Messages")).isPositive().isLessThanOrEqualTo(COUNT - sent);
        assertThat(delivered("two")).isEqualTo(COUNT);
        assertNobodyClosed();
    }

    @Test
    void shouldNotEndANoWaitPullThatWaitsForItsClient() {
        consumer("nowait", "");
        JetStreamWire worker = client();

        int sid = worker.pull("S", "nowait", "{'batch':500,'no_wait':true}");

        awaitPause("nowait");
        assertThat(countUntil(worker, sid, "404 No Messages")).isEqualTo(COUNT);
    }

    @Test
    void shouldSendHeartbeatsAndExpireWhileAPullWaits() {
        consumer("expiry", "'ack_wait':1000000000");
        JetStreamWire worker = client();
        int sid = worker.pull("S", "expiry", "{'batch':500,'expires':2000000000,'idle_heartbeat':900000000}");
        awaitPause("expiry");

        server.advance(Duration.ofMillis(950));
        server.advance(Duration.ofMillis(1050));
        Await.until(
                "the expiry", () -> js.info("S", "expiry").path("num_waiting").asInt() == 0);

        long sent = countUntil(worker, sid, "100 Idle Heartbeat");
        sent += countUntil(worker, sid, "408 Request Timeout");
        assertThat(js.info("S", "expiry").path("num_pending").asLong())
                .as("messages whose ack wait has not begun")
                .isEqualTo(COUNT - sent);
    }

    @Test
    void shouldKeepThePriorityOfAPullThatHasWaited() {
        consumer("ranked", "'priority_policy':'prioritized','priority_groups':['g']");
        JetStreamWire first = client();
        int sid = first.pull("S", "ranked", "{'batch':500,'group':'g','priority':1}");
        awaitPause("ranked");
        JetStreamWire second = client();
        int spare = second.pull("S", "ranked", "{'batch':500,'group':'g','priority':2}");
        long taken = 0;
        while (delivered("ranked") < COUNT) {
            taken += second.hasCome(spare) && second.next(spare).status().isEmpty() ? 1 : 0;
        }
        for (; second.hasCome(spare); taken++) {
            second.next(spare);
        }
        for (; taken < COUNT; taken++) {
            first.next(sid);
        }

        js.apiJson("CONSUMER.RESET.S.ranked", "{'seq':" + COUNT + '}');

        assertThat(first.next(sid).sequence()).isEqualTo(Integer.toString(COUNT));
    }

    @Test
    void shouldPushAnOrderedConsumerWithoutAGap() {
        JetStreamWire reader = client();
        int sid = reader.listen("ordered");

        consumer("ordered", "'deliver_subject':'ordered','ack_policy':'none'");

        awaitPause("ordered");
        expectAll(reader, sid);
    }

    @Test
    void shouldPushToTheMembersOfAGroupThatKeepUp() {
        JetStreamWire slow = client();
        slow.listen("group q");
        consumer("group", "'deliver_subject':'group','deliver_group':'q'");
        awaitPause("group");
        JetStreamWire healthy = client();

        int sid = healthy.listen("group q");

        Await.until("all are sent", () -> healthy.hasCome(sid) && delivered("group") == COUNT);
        assertNobodyClosed();
    }

    @Test
    void shouldPushToAMemberOnAnotherServerWhileTheNearestIsBehind() {
        client().listen("mixed q");
        consumer("mixed", "'deliver_subject':'mixed','deliver_group':'q'");
        awaitPause("mixed");

        keep(LeafPeer.join(server, "L", ",\"user\":\"own\",\"pass\":\"p\"")).send("LS+ mixed q 1\r\n");

        until("all are sent", () -> delivered("mixed") == COUNT);
        assertNobodyClosed();
    }

    @Test
    void shouldGiveEachConsumerOfAConnectionItsTurn() {
        JetStreamWire reader = client();
        int large = reader.listen("large");
        int late = reader.listen("late");
        consumer("large", "'deliver_subject':'large'");
        awaitPause("large");

        consumer("late", "'deliver_subject':'late','deliver_policy':'last'");

        reader.next(late);
        assertThat(delivered("large")).isLessThan(COUNT);
        expectAll(reader, large);
    }

    @Test
    void shouldNotWaitForAClientThatOnlyWatches() {
        consumer("watched", "");
        client().listen("_INBOX.>");
        JetStreamWire worker = client();

        int sid = worker.pull("S", "watched", ALL);

        until("all are sent", () -> worker.hasCome(sid) && delivered("watched") == COUNT);
    }

    @Test
    void shouldWaitForAClientInAnotherAccount() {
        consumer("imported", "");
        JetStreamWire worker = keep(new JetStreamWire(server.port(), "guest", "p"));
        JetStreamWire reader = keep(new JetStreamWire(server.port(), "guest", "p"));
        int pushed = reader.listen("shared");

        int pulled = worker.pull("S", "imported", ALL);
        consumer("shared", "'deliver_subject':'shared'");

        awaitPause("imported");
        awaitPause("shared");
        expectAll(worker, pulled);
        expectAll(reader, pushed);
    }

    @Test
    void shouldWaitForAWebSocketClient() {
        consumer("web", "");
        WebSocketClient worker = keep(WebSocketClient.connect(server.webSocketPort()));

        worker.send("SUB web 1\r\nPUB $JS.API.CONSUMER.MSG.NEXT.S.web web 3\r\n500\r\n");

        awaitPause("web");
        long bytes = 0;
        while (bytes < (long) COUNT * SIZE) {
            bytes += worker.next().payload().length;
        }
        assertNobodyClosed();
    }

    @Test
    void shouldSendABatchedGetAsFastAsItsClientReads() {
        String request = "{'seq':1,'batch':500,'max_bytes':100000000}";
        JetStreamWire slow = client();
        int late = slow.request("$JS.API.DIRECT.GET.S", request);
        settle();
        assertNobodyClosed();
        JetStreamWire healthy = client();

        int sid = healthy.request("$JS.API.DIRECT.GET.S", request);

        assertThat(countUntil(healthy, sid, "204 EOB")).isEqualTo(COUNT);
        assertThat(countUntil(slow, late, "204 EOB")).isEqualTo(COUNT);
    }

    @Test
    void shouldNotLetWaitingGetsTakeThePlacesOfOthers() {
        JetStreamWire slow = client();
        slow.listen("many.gets");
        String request = JetStreamWire.quoted("{'seq':1,'batch':20}");
        slow.raw(("PUB $JS.API.DIRECT.GET.S many.gets " + request.length() + "\r\n" + request + "\r\n").repeat(1100));
        settle();
        assertNobodyClosed();

        int sid = js.request("$JS.API.DIRECT.GET.S", "{'seq':1,'batch':2}");

        assertThat(countUntil(js, sid, "204 EOB")).isEqualTo(2);
    }

    @Test
    void shouldSendASnapshotAsFastAsItsClientReads() {
        JetStreamWire reader = client();
        int sid = reader.listen("snapshot");
        js.api("STREAM.SNAPSHOT.S", "{'deliver_subject':'snapshot','no_consumers':true,'window_size':33554432}");
        settle();
        assertNobodyClosed();

        Message chunk = reader.next(sid);
        for (; chunk.status().isEmpty(); chunk = reader.next(sid)) {
            if (!chunk.reply().isEmpty()) {
                reader.post(chunk.reply(), "");
            }
        }

        assertThat(chunk.status()).isEqualTo("204");
    }

    @Test
    void shouldCloseAClientThatReadsNothingAtTheWriteDeadline() {
        consumer("dead", "");
        RawClient dead = keep(RawClient.dial(server.port()));
        long id = dead.readInfo().path("client_id").asLong();
        dead.sendConnect().send("SUB dead 1\r\nPUB $JS.API.CONSUMER.MSG.NEXT.S.dead dead 3\r\n500\r\n");
        awaitPause("dead");

        Await.until("a slow consumer", () -> {
            server.advance(Duration.ofSeconds(10));
            return server.slowConsumers() > slowBefore;
        });

        assertThat(server.closeReason(id)).isEqualTo("Slow Consumer (Write Deadline)");
        assertThat(delivered("dead")).isLessThan(COUNT);
    }

    private void consumer(String name, String fields) {
        js.consumer(
                "S",
                name,
                fields.contains("ack_") ? fields : "'ack_wait':3600000000000" + (fields.isEmpty() ? "" : ',' + fields));
    }

    private JetStreamWire client() {
        return keep(new JetStreamWire(server));
    }

    private <T extends AutoCloseable> T keep(T client) {
        opened.add(client);
        return client;
    }

    private long delivered(String consumer) {
        return js.info("S", consumer).path("delivered").path("consumer_seq").asLong();
    }

    /** Returns the number of messages that were sent before the consumer has stopped. */
    private long awaitPause(String consumer) {
        Await.until("a delivery", () -> delivered(consumer) > 0);
        settle();
        assertNobodyClosed();
        long sent = delivered(consumer);
        assertThat(sent).isLessThan(COUNT);
        return sent;
    }

    /** Gives a sender that does not wait enough turns for all messages. */
    private void settle() {
        IntStream.range(0, COUNT).forEach(turn -> js.api("STREAM.INFO.S", ""));
    }

    private void assertNobodyClosed() {
        assertThat(server.slowConsumers()).as("slow consumers").isEqualTo(slowBefore);
    }

    private void expectAll(JetStreamWire reader, int sid) {
        for (int i = 1; i <= COUNT; i++) {
            assertThat(reader.next(sid).sequence()).isEqualTo(Integer.toString(i));
        }
        assertNobodyClosed();
    }

    /** Counts the messages before the first status, which has to be {@code status}. */
    private static long countUntil(JetStreamWire reader, int sid, String status) {
        long count = 0;
        Message message = reader.next(sid);
        for (; message.status().isEmpty(); message = reader.next(sid)) {
            count++;
        }
        assertThat(message.status()).isEqualTo(status);
        return count;
    }
}
