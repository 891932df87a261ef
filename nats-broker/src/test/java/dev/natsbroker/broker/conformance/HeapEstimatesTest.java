package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.account.Interest;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestConnect;
import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares what the heap budget counts with the live objects. Too little ends the server, and too much refuses sound clients. */
@Tag("full")
@Tag("processes") // its collections take minutes in a JVM that has run the other slow tests
class HeapEstimatesTest extends RefusalFixture {
    private static final int MANY = 20_000;
    private static final double RATIO_MIN = 0.7;
    private static final double RATIO_MAX = 1.6;

    /** For entries that also count their copy in a checkpoint, which is not live in between. */
    private static final double WITH_COPY_MAX = 2;

    private final List<EmbeddedServer> servers = new ArrayList<>();
    private JetStreamWire js;

    @BeforeEach
    void connect() {
        start("", """
                leafnodes { listen: "127.0.0.1:-1" }
                no_auth_user: a
                max_closed_clients: 1
                accounts {
                  A { jetstream: enabled, users: [{user: a, password: p}, {user: r, password: p, permissions: {allow_responses: true}}]
                      imports: [{service: {account: B, subject: service}}, {stream: {account: B, subject: "in.>"}}] }
                  B { users: [{user: b, password: p}], exports: [{service: service}, {stream: "in.>"}] }
                }""");
        servers.add(server);
        js = jetStream();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "_INBOX.abcdefghijklmnop.#",
                "md.eu.equity.*.trade.l1.#",
                "#.a.b.c.d.* q#",
                "a.b.c.d.> q",
                "in.a.b.*.#"
            })
    void shouldCountSubscriptions(String pattern) {
        compare(RATIO_MAX, () -> subscribe(pattern));
    }

    @ParameterizedTest
    @ValueSource(strings = {"device.#", "md.eu.equity.*.trade.l1.#", "#.a.b.c.d.* q#"})
    void shouldCountTheSubscriptionsOfAHub(String pattern) {
        EmbeddedServer leaf = keep(EmbeddedServer.start("leafnodes { remotes: [{url: 'nats://a:p@127.0.0.1:"
                + server.broker().leafNodeUri().getPort() + "'}] }"));
        servers.add(leaf);
        awaitAllAt(leaf, "first");

        compare(RATIO_MAX, () -> {
            subscribe(pattern);
            awaitAllAt(leaf, "last");
        });
    }

    @Test
    void shouldCountNodesThatOutliveTheirFirstSubscriptionUntilTheyAreGone() {
        long idle = counted();
        RawClient client = client();
        String operations = "SUB #.a.b.c.d.e.* first\r\nSUB #.a.b.c.d.e.* #\r\nUNSUB first\r\n";

        compare(RATIO_MAX, () -> client.send(numbered(5_000, operations)).expectSilenceUntilPong());

        client.close();
        Await.until("an unused budget", () -> counted() == idle);
    }

    @Test
    void shouldCountConnections() {
        compare(RATIO_MAX, () -> repeat(300, this::openSocket));
    }

    @Test
    void shouldCountMqttSessions() {
        IntConsumer visit = i -> {
            try (MqttTestClient device = MqttTestClient.connected(
                    server.broker().mqttPort(), MqttTestClient.V3, TestConnect.kept("device" + i))) {
                device.subscribe("device/" + i, 1);
                device.disconnect();
            }
            server.advance(Duration.ofMillis(500)); // timers keep a closed connection for a while
        };
        IntStream.range(0, 200).forEach(visit);

        compare(RATIO_MAX, () -> IntStream.range(200, 600).forEach(visit));
    }

    @Test
    void shouldCountPartialMessages() {
        long idle = counted();
        compare(RATIO_MAX, () -> {
            repeat(10, () -> client().send("PUB a 1000000\r\n" + "x".repeat(999_000)));
            Await.until("their arrival", () -> counted() - idle > 9_900_000);
        });
    }

    @ParameterizedTest
    @CsvSource({"b,service", "r,permitted"})
    void shouldCountUnansweredRequests(String user, String subject) {
        RawClient responder = client("\"user\":\"" + user + "\",\"pass\":\"p\"")
                .send("SUB " + subject + " 1\r\n")
                .expectSilenceUntilPong();
        js.listen("reply.*");

        compare(RATIO_MAX, () -> {
            js.raw(numbered(MANY, "PUB " + subject + " reply.# 0\r\n\r\n") + "PUB " + subject + " 5\r\nfinal\r\n");
            repeat(2 * MANY + 2, responder::readLine);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "memory"})
    void shouldCountStreams(String storage) {
        js.stream("S", "'storage':'" + storage + "'");
        js.publish("S.a", "");

        compare(
                RATIO_MAX,
                () -> IntStream.range(0, 150).forEach(i -> {
                    js.stream("S" + i, "'storage':'" + storage + "'");
                    js.publish("S" + i + ".a", "");
                }));
    }

    @ParameterizedTest
    @CsvSource({
        "@.#.a.b.c.d.e.f.g.h,false",
        "@.#.a.b.c.d.e.f.g.h,true",
        "@.a.b.c.d.e.f.g.h.#,false",
        "@.#.a.b.c.d.e.f.g.*,false",
        "in.@.#,false",
        "in.@.#.a.b.c.d.e.f.g.*,false"
    })
    void shouldCountTheSubjectsOfStreams(String pattern, boolean allowsSchedules) {
        js.stream("S", "'storage':'memory'");
        String fields = "'storage':'memory','allow_msg_schedules':" + allowsSchedules + ",'subjects':["
                + numbered(1000, ",'" + pattern + "'").substring(1) + "]";

        compare(RATIO_MAX, () -> IntStream.range(0, 5).forEach(i -> js.stream("S" + i, fields.replace("@", "s" + i))));
    }

    @ParameterizedTest
    @CsvSource({"500,1,S.eu.equity.*.trade.@.#", "50,200,S.eu.equity.*.trade.@.#", "50,200,S.@.#.a.b.c.d.e.f.g"})
    void shouldCountConsumers(int count, int filters, String pattern) {
        js.stream("S", "'storage':'memory'");
        js.consumer("S", "C", "");
        String subjects = numbered(filters, ",'" + pattern + "'").substring(1);

        compare(
                RATIO_MAX,
                () -> IntStream.range(0, count)
                        .forEach(i -> js.consumer(
                                "S", "C" + i, "'filter_subjects':[" + subjects.replace("@", "c" + i) + "]")));
    }

    @Test
    void shouldCountPullRequests() {
        js.stream("S", "'storage':'memory'");
        js.consumer("S", "C", "'max_waiting':1000000");
        js.listen("reply");

        compare(RATIO_MAX, () -> send(i -> "PUB $JS.API.CONSUMER.MSG.NEXT.S.C reply 1\r\n1\r\n"));
    }

    @Test
    void shouldCountUnacknowledgedMessages() {
        js.stream("S", "'storage':'memory'");
        js.consumer("S", "C", "'max_ack_pending':-1");
        send(i -> "PUB S.a 0\r\n\r\n");

        compare(WITH_COPY_MAX, () -> {
            int pull = js.pull("S", "C", "{'batch':" + MANY + "}");
            repeat(MANY, () -> js.next(pull));
        });
    }

    @ParameterizedTest
    @CsvSource({
        "S.a,A: b",
        "S.#,A: b",
        "S.a,Nats-Msg-Id: order-#",
        "S.a,Nats-TTL: 1h",
        "S.#,Nats-Schedule: @every 1h|Nats-Schedule-Target: S.t",
        "S.a p.$SEQ#AAAAAAABAAABAAAAAAAAA,A: b"
    })
    void shouldCountMessagesInMemoryAndTheirTables(String subjects, String headers) {
        js.stream("S", "'storage':'memory','allow_msg_ttl':true,'allow_msg_schedules':true");

        compare(
                RATIO_MAX,
                () -> send(i -> {
                    String block = withNumber("NATS/1.0\r\n" + headers.replace("|", "\r\n") + "\r\n\r\n", i);
                    return "HPUB " + withNumber(subjects, i) + " " + block.length() + " " + block.length() + "\r\n"
                            + block + "\r\n";
                }));
    }

    @Test
    void shouldCountMqttSubscriptions() {
        MqttTestClient device = connect("device", "a");
        device.subscribe("first", 0);

        compare(RATIO_MAX, () -> IntStream.range(0, 3_000).forEach(i -> device.subscribe("site/hall/+/state/" + i, 0)));
    }

    private void awaitAllAt(EmbeddedServer leaf, String marker) {
        js.listen(marker);
        Interest interest = leaf.broker().view().accounts().find("$G").interest();
        byte[] subject = marker.getBytes(StandardCharsets.UTF_8);
        Await.until(
                "the hub's interest",
                () -> !interest.match(subject, 0, subject.length).isEmpty());
    }

    private void openSocket() {
        try {
            Socket socket = keep(new Socket("127.0.0.1", server.port()));
            socket.getOutputStream().write("CONNECT {}\r\n".getBytes(StandardCharsets.UTF_8));
            socket.getInputStream().read();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private RawClient subscribe(String pattern) {
        return client().send(numbered(MANY, "SUB " + pattern + " #\r\n")).expectSilenceUntilPong();
    }

    /** In small steps, because the buffers of a burst stay for a while. */
    private void send(IntFunction<String> operation) {
        for (int first = 0; first < MANY; first += 500) {
            js.raw(IntStream.range(first, first + 500).mapToObj(operation).collect(Collectors.joining()));
            js.state("S");
        }
    }

    private static String numbered(int count, String pattern) {
        return IntStream.range(0, count).mapToObj(i -> withNumber(pattern, i)).collect(Collectors.joining());
    }

    private static String withNumber(String pattern, int number) {
        return pattern.replace("#", Integer.toString(10_000_000 + number));
    }

    private void compare(double ratioMax, Runnable growth) {
        long liveBefore = live();
        long countedBefore = counted();

        growth.run();

        long live = live() - liveBefore;
        long counted = counted() - countedBefore;

        assertThat((double) counted / live)
                .as("%d bytes counted, %d live", counted, live)
                .isBetween(RATIO_MIN, ratioMax);
    }

    private long counted() {
        return servers.stream()
                .mapToLong(each -> each.broker().view().accounts().heap().total())
                .sum();
    }

    /** The serial collector leaves some garbage in place, except in every fourth full collection. */
    private static long live() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            least = Math.min(
                    least,
                    ManagementFactory.getMemoryPoolMXBeans().stream()
                            .filter(pool -> pool.getType() == MemoryType.HEAP)
                            .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                            .sum());
        }
        return least;
    }
}
