package dev.natsbroker.broker.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import dev.natsbroker.broker.mqtt.TestConnect;
import dev.natsbroker.broker.mqtt.TestPublish;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Whatever a client makes a server with the smallest documented heap keep, the server goes on, and serves a modest client. */
@Tag("full")
@Tag("processes")
class SmallestHeapTest {
    private static final String CONFIGURATION = """
            listen: "127.0.0.1:-1"
            server_name: S
            jetstream { store_dir: '%s', sync_interval: 2m }
            mqtt { listen: "127.0.0.1:-1" }
            no_auth_user: a
            accounts {
              A { jetstream: enabled, users: [{user: a, password: p}, {user: responder, password: p, permissions: {allow_responses: true}}]
                  imports: [{service: {account: B, subject: service}}, {stream: {account: B, subject: "in.>"}},
                            {stream: {account: C, subject: "in.>"}}] }
              B { users: [{user: b, password: p}], exports: [{service: service}, {stream: "in.>"}] }
              C { exports: [{stream: "in.>"}] }
            }
            """;
    private static final String LONG = "x".repeat(3_900);
    private static final String NO_SUBSCRIPTION = "maximum subscriptions exceeded";
    private static final String NO_RESOURCES = "insufficient resources";

    /** So many long texts exceed the heap. */
    private static final int TOO_MANY = 30_000;

    private final List<Runnable> closers = new ArrayList<>();
    private int port;
    private int mqttPort;

    static Stream<Named<Consumer<SmallestHeapTest>>> leaks() {
        return Stream.of(
                leak("subscriptions", test -> test.subscribe(i -> "_INBOX.abcdefghijklmnop" + i)),
                leak("wildcards in queue groups", test -> test.subscribe(i -> i + ".a.b.c.d.e.f.* q" + i)),
                leak("long imported subjects", test -> test.subscribe(i -> "in." + i + LONG)),
                leak("subscriptions of many clients", SmallestHeapTest::manySubscribers),
                leak("closed clients and cached subjects", SmallestHeapTest::caches),
                leak("partial messages", SmallestHeapTest::partialMessages),
                leak("connections", SmallestHeapTest::connections),
                leak("service requests", SmallestHeapTest::serviceRequests),
                leak("response permits", SmallestHeapTest::responsePermits),
                leak("pull requests", SmallestHeapTest::pullRequests),
                leak("pending acks", SmallestHeapTest::pendingAcks),
                leak(
                        "consumers",
                        test -> repeatUntil(
                                test.halfFull().withStream("'max_consumers':1000000"),
                                NO_RESOURCES,
                                200,
                                i -> consumer("c" + i, ""))),
                leak(
                        "streams",
                        test -> repeatUntil(
                                test.client("a"),
                                NO_RESOURCES,
                                50,
                                i -> api("STREAM.CREATE.S" + i, "{'name':'S" + i + "','storage':'memory'}"))),
                leak(
                        "message ids",
                        test -> test.publish(
                                "'storage':'memory','max_msgs':1",
                                i -> "s.a",
                                i -> "Nats-Msg-Id: " + i + "x".repeat(240))),
                leak(
                        "subjects of a memory stream",
                        test -> test.publish("'storage':'memory'", i -> "s." + i + LONG, i -> "A: b")),
                leak("TTLs", test -> test.halfFull().publish("'allow_msg_ttl':true", i -> "s.a", i -> "Nats-TTL: 1h")),
                leak(
                        "schedules",
                        test -> test.publish(
                                "'allow_msg_schedules':true",
                                i -> "s." + i + "x".repeat(200),
                                i -> "Nats-Schedule: @every 1h\r\nNats-Schedule-Target: s.t")),
                leak("indexes of file streams", SmallestHeapTest::segmentIndexes),
                leak("producers", test -> test.halfFull().producers()),
                leak("batches", SmallestHeapTest::batches),
                leak("MQTT subscriptions", SmallestHeapTest::mqttSubscriptions),
                leak("MQTT sessions", test -> test.halfFull().mqttSessions()),
                leak("MQTT retained messages", SmallestHeapTest::mqttRetained));
    }

    private static Named<Consumer<SmallestHeapTest>> leak(String name, Consumer<SmallestHeapTest> leak) {
        return Named.of(name, leak);
    }

    @AfterEach
    void closeClients() {
        closers.forEach(Runnable::run);
    }

    @ParameterizedTest
    @MethodSource("leaks")
    void shouldServeAModestClientAfterALeak(Consumer<SmallestHeapTest> leak, @TempDir Path store) throws IOException {
        try (BrokerProcess broker = BrokerProcess.startWithHeap(CONFIGURATION.formatted(store), "100m")) {
            port = broker.port();
            mqttPort = broker.mqttPort();

            leak.accept(this);

            assertThat(exchange(client("b"), "SUB modest 1\r\nPUB modest 0\r\n\r\n"))
                    .contains("MSG modest 1 0");
        }
    }

    private void subscribe(IntFunction<String> subject) {
        RawClient client = client("a");
        int sent = 0;
        while (!exchange(client, join(sent, 500, i -> "SUB " + subject.apply(i) + " " + i + "\r\n"))
                .contains(NO_SUBSCRIPTION)) {
            sent += 500;
        }
    }

    /** Shortens a slow leak by a memory stream of 30 MB. */
    private SmallestHeapTest halfFull() {
        RawClient client = client("a");
        ask(client, api("STREAM.CREATE.M", "{'name':'M','storage':'memory'}"));
        for (int i = 0; i < 30; i++) {
            ask(client, withHeader("M r", "A: b", "x".repeat(1_000_000)));
        }
        return this;
    }

    private void manySubscribers() {
        for (int i = 0; i < 40; i++) {
            exchange(client("a"), join(i * 800, 800, each -> "SUB " + each + LONG + " " + each + "\r\n"));
        }
    }

    private void caches() {
        for (int first = 0; first < TOO_MANY; first += 500) {
            try (RawClient client = client("a")) {
                exchange(client, join(first, 500, i -> "SUB " + LONG + " " + i + "\r\nPUB " + i + LONG + " 0\r\n\r\n"));
            }
        }
    }

    private void partialMessages() {
        byte[] begun = ("PUB a 1000000\r\n" + "x".repeat(999_000)).getBytes(StandardCharsets.US_ASCII);
        for (int i = 0; i < 130; i++) {
            client("a").trySend(begun);
        }
    }

    /** Subscriptions take most of the heap first, since a test may not have the descriptors for enough connections. */
    private void connections() {
        subscribe(i -> i + LONG);
        for (int i = 0; i < 600; i++) {
            exchange(client("a"), "");
        }
    }

    private void serviceRequests() {
        RawClient service = client("b");
        exchange(service, "SUB service 1\r\n");
        RawClient client = client("a");
        exchange(client, "SUB " + LONG + " 1\r\n");
        while (!exchange(client, ("PUB service " + LONG + " 0\r\n\r\n").repeat(100))
                .contains("NATS/1.0 503")) {
            exchange(service, "");
        }
        assertThat(exchange(client("a"), "PUB service r 0\r\n\r\n")).doesNotContain("503");
    }

    private void responsePermits() {
        RawClient responder = client("responder");
        exchange(responder, "SUB ask 1\r\n");
        RawClient client = client("a");
        for (int first = 0; first < TOO_MANY; first += 100) {
            exchange(client, join(first, 100, i -> "PUB ask " + i + LONG + " 0\r\n\r\n"));
            responder.receive(100 * LONG.length());

            exchange(responder, "");
        }
        assertThat(exchange(responder, "PUB " + (TOO_MANY - 1) + LONG + " 0\r\n\r\n"))
                .doesNotContain("-ERR");
    }

    private void pullRequests() {
        RawClient client = withStream("'storage':'memory'");
        ask(client, "SUB " + LONG + " 1\r\n" + consumer("c", ",'max_waiting':10000000"));
        String pulls = ("PUB $JS.API.CONSUMER.MSG.NEXT.S.c " + LONG + " 0\r\n\r\n").repeat(200);
        repeatUntil(client, "409 Exceeded MaxWaiting", 1, i -> pulls + api("CONSUMER.INFO.S.c", ""));
    }

    /** The deliveries go to a second stream, which spares the test from reading them. */
    private void pendingAcks() {
        RawClient client = withStream("'storage':'file'");
        ask(client, api("STREAM.CREATE.sink", "{'name':'sink','storage':'memory','max_msgs':1,'no_ack':true}"));
        for (int i = 0; i < 4; i++) {
            ask(client, consumer("c" + i, ",'max_ack_pending':-1,'ack_wait':3600000000000,'deliver_subject':'sink'"));
        }
        for (int i = 0; i < 150; i++) {
            ask(client, "PUB s.a 0\r\n\r\n".repeat(2_000) + "PUB s.a r 0\r\n\r\n");
        }
        assertThat(ask(client, api("CONSUMER.INFO.S.c0", "")))
                .containsPattern("\"num_ack_pending\":\\d{5}")
                .containsPattern("\"num_pending\":\\d{5}");
    }

    private void publish(String stream, IntFunction<String> subject, IntFunction<String> header) {
        RawClient client = withStream(stream);
        repeatUntil(
                client,
                NO_RESOURCES,
                1,
                round -> join(
                        round * 1_000,
                        1_000,
                        i -> withHeader(subject.apply(i) + (i % 1_000 == 999 ? " r" : ""), header.apply(i), "")));
    }

    private void segmentIndexes() {
        RawClient client = client("a");
        for (int i = 0; i < 20; i++) {
            String name = "S" + i;
            ask(
                    client,
                    api(
                            "STREAM.CREATE." + name,
                            "{'name':'" + name + "','subjects':['" + name + ".*'],'max_msgs':10}"));
            assertThat(ask(
                            client,
                            join(
                                    0,
                                    1_000,
                                    each -> "PUB " + name + "." + each + LONG + (each == 999 ? " r" : "")
                                            + " 0\r\n\r\n")))
                    .contains("\"seq\":1000");
        }
    }

    private void producers() {
        RawClient client = client("a");
        String answer = "";
        for (int i = 0; !answer.contains(NO_RESOURCES); i++) {
            String name = "S" + i;
            assertThat(i).isLessThan(200);
            answer = ask(client, api("STREAM.CREATE." + name, "{'name':'" + name + "','max_msgs':1}"));
            if (!answer.contains(NO_RESOURCES)) {
                answer = ask(
                        client,
                        join(
                                        10_000_000,
                                        5_000,
                                        each -> "PUB " + name + " _INBOX.p.$SEQ" + each
                                                + "AAAAAAABAAABAAAAAAAAA 0\r\n\r\n")
                                + "PUB " + name + " r 0\r\n\r\n");
            }
        }
    }

    private void batches() {
        repeatUntil(
                withStream("'allow_atomic':true"),
                "error",
                1,
                i -> withHeader("s.a r", "Nats-Batch-Id: b\r\nNats-Batch-Sequence: " + (i + 1), "x".repeat(500_000)));
    }

    private void mqttSubscriptions() {
        MqttTestClient device = device(TestConnect.clean("leaky"));
        int first = 0;
        while (!device.subscribe(filters(first, 500), 0x20, new TestBytes())
                .codes()
                .contains(0x97)) {
            first += 500;
        }
        assertThat(device(TestConnect.clean("modest")).subscribe("a", 1)).isOne();
    }

    private void mqttSessions() {
        boolean isRefused = false;
        for (int i = 0; !isRefused; i++) {
            MqttTestClient device = device(TestConnect.kept("device" + i));
            isRefused = device.subscribe(filters(i * 200, 200), 0x21, new TestBytes())
                    .codes()
                    .contains(0x97);
            device.disconnect();
        }
    }

    private void mqttRetained() {
        MqttTestClient device = device(TestConnect.clean("leaky"));
        for (int i = 0; i < 12_000; i++) {
            device.send(TestPublish.message(i + LONG, "a").retain(), 0);
        }
        device.ping();
    }

    private static List<String> filters(int first, int count) {
        return IntStream.range(first, first + count)
                .mapToObj(i -> "device/" + i + "/+/state")
                .toList();
    }

    private MqttTestClient device(TestConnect connect) {
        MqttTestClient device = MqttTestClient.connected(mqttPort, MqttTestClient.V5, connect);
        closers.add(device::close);
        return device;
    }

    private RawClient client(String user) {
        RawClient client = RawClient.open(port);
        closers.add(client::close);
        String connect =
                "CONNECT {'verbose':false,'headers':true,'no_responders':true,'user':'" + user + "','pass':'p'}\r\n";
        return client.send(connect.replace('\'', '"') + "SUB r r\r\n");
    }

    private RawClient withStream(String members) {
        RawClient client = client("a");
        assertThat(ask(client, api("STREAM.CREATE.S", "{'name':'S','subjects':['s.*']," + members + "}")))
                .doesNotContain("error");
        return client;
    }

    private static String consumer(String name, String members) {
        return api(
                "CONSUMER.CREATE.S." + name,
                "{'stream_name':'S','config':{'durable_name':'" + name + "','ack_policy':'explicit'" + members + "}}");
    }

    private static String api(String subject, String json) {
        return "PUB $JS.API." + subject + " r " + json.length() + "\r\n" + json.replace('\'', '"') + "\r\n";
    }

    private static String withHeader(String subjects, String header, String payload) {
        String block = "NATS/1.0\r\n" + header + "\r\n\r\n";
        return "HPUB " + subjects + " " + block.length() + " " + (block.length() + payload.length()) + "\r\n" + block
                + payload + "\r\n";
    }

    /** Sends requests, {@code window} at a time, until one gets the refusal. */
    private static void repeatUntil(RawClient client, String refusal, int window, IntFunction<String> request) {
        String answers = "";
        for (int first = 0; !answers.contains(refusal); first += window) {
            assertThat(answers).doesNotContain("\"error\"");
            client.send(join(first, window, request));
            answers = join(0, window, i -> ask(client, ""));
        }
    }

    /** What arrives up to the end of the next response. */
    private static String ask(RawClient client, String operations) {
        StringBuilder said = new StringBuilder();
        for (String line = client.send(operations).readLine(); !line.contains("MSG r r "); line = client.readLine()) {
            said.append(line);
        }
        return said + client.readLine();
    }

    private static String exchange(RawClient client, String operations) {
        return client.send(operations + "PING\r\n").readUntil("PONG");
    }

    private static String join(int first, int count, IntFunction<String> text) {
        return IntStream.range(first, first + count).mapToObj(text).collect(Collectors.joining());
    }
}
