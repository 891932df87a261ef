package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.refusal.RefusalCause.CONNECTION_LIMIT;
import static dev.natsbroker.broker.refusal.RefusalCause.HANDSHAKE_RATE;
import static dev.natsbroker.broker.refusal.RefusalCause.HEAP_LIMIT;
import static dev.natsbroker.broker.refusal.RefusalCause.LOGIN_REJECTED;
import static dev.natsbroker.broker.refusal.RefusalCause.LOGIN_TIMEOUT;
import static dev.natsbroker.broker.refusal.RefusalCause.LOGIN_UNDECIDED;
import static dev.natsbroker.broker.refusal.RefusalCause.MESSAGE_TOO_LARGE;
import static dev.natsbroker.broker.refusal.RefusalCause.MQTT_QUEUE_FULL;
import static dev.natsbroker.broker.refusal.RefusalCause.REQUEST_DROPPED;
import static dev.natsbroker.broker.refusal.RefusalCause.REQUEST_FAILED;
import static dev.natsbroker.broker.refusal.RefusalCause.REQUEST_LIMIT;
import static dev.natsbroker.broker.refusal.RefusalCause.SLOW_CONSUMER;
import static dev.natsbroker.broker.refusal.RefusalCause.STORAGE_LIMIT;
import static dev.natsbroker.broker.refusal.RefusalCause.STREAM_BUSY;
import static dev.natsbroker.broker.refusal.RefusalCause.STREAM_FULL;
import static dev.natsbroker.broker.refusal.RefusalCause.SUBSCRIPTION_LIMIT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.HeldThread;
import dev.natsbroker.broker.SmallDirectMemory;
import dev.natsbroker.broker.conformance.ServerLinks.Kind;
import dev.natsbroker.broker.jetstream.api.archive.ArchiveEntry;
import dev.natsbroker.broker.jetstream.api.archive.ArchiveWriter;
import dev.natsbroker.broker.monitoring.findings.Finding;
import dev.natsbroker.broker.monitoring.findings.FindingKind;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestConnect;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.HeapPlan;
import dev.natsbroker.broker.transport.TlsFiles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * One party is slow, stuck or greedy, and a healthy one does its ordinary work beside it. The healthy one must finish, and the condition must
 * show in a meter or a finding. Add a row for each new limit, budget, pause and shared queue.
 */
@Tag("full")
class BystanderTest extends RefusalFixture {
    private static final long DIRECT_BYTES = 24 << 20;
    private static final String BODY = "x".repeat(60_000);

    /** More than the direct memory and the buffers of sockets can take. */
    private static final int FEED_MESSAGES = 600;

    private static final String PATIENT = "write_deadline: 1h, ping_interval: 1h\n";
    private static final String PLAIN = "compression: off, ping_max: 1000";
    private static final String LEAF_PORT = Kind.LEAF.accepting("compression: off");

    private final WarningLog warnings = new WarningLog();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private JetStreamWire healthy;

    private enum Pace {
        FROZEN(FreezableLine::freeze),
        TRICKLING(FreezableLine::trickle);

        private final Consumer<FreezableLine> slowDown;

        Pace(Consumer<FreezableLine> slowDown) {
            this.slowDown = slowDown;
        }
    }

    /** @param trouble starts the server, and leaves it in the condition that {@code isShown} looks for */
    private record Row(String name, Consumer<BystanderTest> trouble, Predicate<BystanderTest> isShown) {
        @Override
        public String toString() {
            return name;
        }
    }

    static List<Row> rows() {
        List<Row> rows = new ArrayList<>(limits());
        rows.addAll(jetStreamLimits());
        rows.addAll(heapBudget());
        for (Pace pace : Pace.values()) {
            rows.addAll(slowReaders(pace));
        }
        return rows;
    }

    private static List<Row> slowReaders(Pace pace) {
        return List.of(
                new Row(
                        pace + " subscriber: max_pending",
                        t -> t.slowSubscribers(pace, 1, "max_pending: 5MB"),
                        counted(SLOW_CONSUMER)),
                new Row(
                        pace + " subscribers: outbound memory",
                        t -> t.slowSubscribers(pace, 5, ""),
                        counted(SLOW_CONSUMER)),
                new Row(pace + " WebSocket subscriber", t -> t.slowBrowser(pace), counted(SLOW_CONSUMER)),
                new Row(pace + " MQTT subscriber", t -> t.slowDevice(pace), counted(SLOW_CONSUMER)),
                new Row(pace + " leaf node", t -> t.slowLeafNode(pace, false), BystanderTest::hasClosedOneLink),
                new Row(
                        pace + " leaf node, fed by another",
                        t -> t.slowLeafNode(pace, true),
                        BystanderTest::hasClosedOneLink),
                new Row(pace + " route", t -> t.slowLink(pace, Kind.ROUTE), BystanderTest::showsPause),
                new Row(pace + " uplink", t -> t.slowLink(pace, Kind.LEAF), BystanderTest::showsPause),
                new Row(pace + " gateway", t -> t.slowGateway(pace), BystanderTest::showsPause));
    }

    private static List<Row> limits() {
        return List.of(
                new Row("write_deadline", BystanderTest::stuckSubscriber, later(counted(SLOW_CONSUMER))),
                new Row(
                        "max_payload",
                        t -> t.serve("max_payload: 100KB").greedy("PUB a 200000\r\n"),
                        counted(MESSAGE_TOO_LARGE)),
                new Row(
                        "max_subscriptions",
                        t -> t.serve("max_subscriptions: 100").greedy(many(200, i -> "SUB a " + i + "\r\n")),
                        counted(SUBSCRIPTION_LIMIT)),
                new Row(
                        "an account's max_connections",
                        t -> t.serve(tenants("limits { max_connections: 2 }", ""))
                                .repeat(5, () -> t.tenant("")),
                        counted(CONNECTION_LIMIT)),
                new Row(
                        "an account's rate",
                        t -> t.serve(tenants("limits { msgs_per_second: 1 }", ""))
                                .tenant("PUB a 0\r\n\r\n".repeat(100)),
                        BystanderTest::isThrottling),
                new Row(
                        "a user's rate",
                        t -> t.serve(tenants("", ", limits { bytes_per_second: 10 }"))
                                .tenant("PUB a 5\r\n12345\r\n".repeat(100)),
                        BystanderTest::isThrottling),
                new Row(
                        "logins that never end",
                        t -> t.serve(tenants("", ""))
                                .repeat(
                                        50,
                                        () -> t.keep(RawClient.open(t.server.port()))
                                                .send("CONNECT {")),
                        later(counted(LOGIN_TIMEOUT))),
                new Row(
                        "wrong passwords",
                        t -> t.serve(tenants("", ""))
                                .repeat(
                                        50,
                                        () -> t.keep(
                                                RawClient.connect(t.server.port(), "\"user\":\"a\",\"pass\":\"no\""))),
                        counted(LOGIN_REJECTED)),
                new Row("the queue of bcrypt checks", BystanderTest::queueHashes, later(counted(LOGIN_UNDECIDED))),
                new Row("the rate of TLS handshakes", BystanderTest::floodHandshakes, counted(HANDSHAKE_RATE)),
                new Row(
                        "the queue of an absent MQTT device",
                        t -> t.fillSession(false),
                        later(counted(MQTT_QUEUE_FULL))),
                new Row("the queue of a stuck MQTT device", t -> t.fillSession(true), later(counted(MQTT_QUEUE_FULL))));
    }

    private static List<Row> jetStreamLimits() {
        return List.of(
                new Row(
                        "a stream's rate",
                        t -> t.serve("").flood("'metadata':{'broker.max_msgs_per_second':'1'}", 10),
                        BystanderTest::isThrottling),
                new Row(
                        "a full stream",
                        t -> t.serve("").flood("'max_msgs':1,'discard':'new'", 10),
                        counted(STREAM_FULL)),
                new Row(
                        "a lane's queue",
                        t -> t.serve("", "max_buffered_msgs: 10").flood("", 20_000),
                        counted(STREAM_BUSY)),
                new Row(
                        "the queue of API requests",
                        t -> t.serve("", "request_queue_limit: 200").floodApi(),
                        counted(REQUEST_DROPPED)),
                new Row("restores that never end", BystanderTest::openRestores, counted(REQUEST_FAILED)),
                new Row("open atomic batches", t -> t.serve("").openBatches(), counted(STREAM_BUSY)),
                new Row(
                        "an account's storage",
                        t -> t.serve(tenants("jetstream { max_mem: 100KB }", ""))
                                .fillTenant(),
                        counted(STORAGE_LIMIT)),
                new Row(
                        "an account's max_streams",
                        t -> t.serve(tenants("jetstream { max_streams: 1 }", ""))
                                .tenant(many(3, BystanderTest::creation)),
                        counted(REQUEST_LIMIT)),
                new Row(
                        "max_ack_pending of another consumer",
                        t -> t.serve(PATIENT).neverAcknowledge(),
                        later(t -> t.findingsOf("").stream()
                                .anyMatch(finding -> finding.title().contains("STUCK")))));
    }

    private static List<Row> heapBudget() {
        String deep = ".a".repeat(200);
        return List.of(
                heapRow("subscriptions", many(20_000, i -> "SUB a " + i + "\r\n")),
                heapRow("an incomplete message", "PUB a 1000000\r\n" + "x".repeat(999_000)),
                new Row("heap for unanswered requests", BystanderTest::askSilentService, counted(HEAP_LIMIT)),
                heapRow("streams", many(100, BystanderTest::creation)),
                heapRow(
                        "tokens of stream subjects",
                        api(
                                "STREAM.CREATE.S",
                                "{'name':'S','subjects':[" + many(30, i -> "'s" + i + deep + "',") + "'s']}")),
                heapRow(
                        "consumers",
                        creation(0)
                                + many(
                                        300,
                                        i -> api(
                                                "CONSUMER.CREATE.S0.C" + i,
                                                "{'stream_name':'S0','config':{'durable_name':'C" + i + "'}}"))),
                heapRow(
                        "pull requests",
                        creation(0)
                                + api(
                                        "CONSUMER.CREATE.S0.C",
                                        "{'stream_name':'S0','config':{'durable_name':'C','max_waiting':1000000}}"),
                        api("CONSUMER.MSG.NEXT.S0.C", "1").repeat(5_000)));
    }

    /** The healthy party is in another account, because that owns streams and consumers. */
    private static Row heapRow(String holders, String... steps) {
        return new Row("heap for " + holders, t -> t.exhaustHeap(steps), found(FindingKind.SERVER_HEAP));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rows")
    void shouldLetTheHealthyPartyFinishAndShowTheCondition(Row row) {
        row.trouble.accept(this);

        doOrdinaryWork();
        Await.until(() -> "a sign of the condition beside " + findingsOf(""), () -> row.isShown.test(this));
        doOrdinaryWork();
    }

    @AfterEach
    void stopThreads() {
        threads.shutdown();
    }

    private void doOrdinaryWork() {
        JetStreamWire newcomer = jetStream();
        int news = newcomer.listen("news");
        for (int i = 0; i < 10; i++) {
            healthy.post("news", "n" + i);
            assertThat(newcomer.next(news).payload()).isEqualTo("n" + i);
            assertThat(healthy.publish("WORK.a", "w" + i)).doesNotContain("error");
            JetStreamWire.Message job = newcomer.fetch("WORK", "W");
            assertThat(job.payload()).isEqualTo("w" + i);
            newcomer.ack(job, "");
        }
        assertThat(healthy.state("WORK").path("messages").asInt()).isGreaterThanOrEqualTo(10);
        newcomer.close();
    }

    // ---- how a condition shows ----

    /** In the meter of refusals. */
    private static Predicate<BystanderTest> counted(RefusalCause cause) {
        return t -> t.refusals().total(cause) > 0;
    }

    private static Predicate<BystanderTest> found(FindingKind kind) {
        return t -> t.findingsOf("").stream().anyMatch(finding -> finding.kind() == kind);
    }

    private static Predicate<BystanderTest> later(Predicate<BystanderTest> isShown) {
        return t -> {
            t.server.advance(Duration.ofSeconds(1));
            return isShown.test(t);
        };
    }

    private boolean isThrottling() {
        return server.broker().view().clients().open().stream()
                .anyMatch(client -> client.throttle().isPaused());
    }

    private boolean hasClosedOneLink() {
        return ServerLinks.of(server).slowPeers() == 1
                && found(FindingKind.SERVER_SLOW).test(this);
    }

    private boolean showsPause() {
        server.advance(Duration.ofMillis(500));
        return findingsOf("").stream()
                        .map(Finding::title)
                        .anyMatch(title -> title.endsWith("pauses the publishers that send to far"))
                && warnings.lines.stream().anyMatch(line -> line.contains("Publishers have been paused"))
                && ServerLinks.of(server).slowPeers() == 0;
    }

    // ---- the server ----

    private BystanderTest serve(String conf) {
        return serve(conf, "");
    }

    private BystanderTest serve(String conf, String jetStream) {
        String all =
                conf("", "server_name: near", conf).replaceFirst("jetstream \\{", "jetstream { " + jetStream + "\n");
        return serve(EmbeddedServer.start(all, new SmallDirectMemory(DIRECT_BYTES, warnings)));
    }

    private BystanderTest serve(EmbeddedServer started) {
        server = keep(started);
        healthy = jetStream();
        healthy.stream("WORK", "'storage':'file'");
        healthy.consumer("WORK", "W", "");
        return this;
    }

    private static String tenants(String account, String user) {
        return """
                no_auth_user: healthy
                accounts {
                  HEALTHY { jetstream: enabled, users: [{user: healthy, password: p}] }
                  GREEDY { %s, users: [{user: a, password: p %s}] }
                }""".formatted(account.isEmpty() ? "jetstream: enabled" : account, user);
    }

    // ---- greedy parties ----

    private static String many(int count, IntFunction<String> part) {
        return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining());
    }

    private static String api(String name, String json) {
        return "PUB $JS.API." + name + " r " + json.length() + "\r\n" + JetStreamWire.quoted(json) + "\r\n";
    }

    private static String creation(int number) {
        return api("STREAM.CREATE.S" + number, "{'name':'S" + number + "','storage':'memory'}");
    }

    private void greedy(String operations) {
        sendLater(client("\"headers\":true"), operations);
    }

    private void tenant(String operations) {
        sendLater(keep(RawClient.connect(server.port(), USER)), operations);
    }

    private void sendLater(RawClient client, String operations) {
        threads.execute(() -> client.trySend(operations.getBytes(ISO_8859_1)));
    }

    private void flood(String stream, int messages) {
        healthy.stream("S", stream);
        greedy("PUB S.a r 0\r\n\r\n".repeat(messages));
    }

    private void floodApi() {
        healthy.stream("S", "'storage':'file'");
        greedy(many(5_000, i -> api("STREAM.UPDATE.S", "{'name':'S','subjects':['S.>'],'description':'" + i + "'}")));
    }

    private void openBatches() {
        healthy.stream("S", "'allow_atomic':true");
        greedy(many(100, i -> {
            String block = "NATS/1.0\r\nNats-Batch-Id: b" + i + "\r\nNats-Batch-Sequence: 1\r\n\r\n";
            return "HPUB S.a r " + block.length() + " " + block.length() + "\r\n" + block + "\r\n";
        }));
    }

    private void fillTenant() {
        JetStreamWire tenant = nats("a");
        tenant.stream("S", "");
        repeat(5, () -> tenant.publish("S.a", BODY));
    }

    private void neverAcknowledge() {
        healthy.consumer("WORK", "STUCK", "'max_ack_pending':1");
        jetStream().pull("WORK", "STUCK", "{'batch':100}");
    }

    /** Only two hashes are computed, and one of them has to be that of the healthy user. */
    private void queueHashes() {
        String hash = "'$2a$04$1yA6WgXEP2ujGy7vKP4iGuyqweZHrKz9EMTepqI5pYaY3F1XeQe8m'";
        HeldThread hashing = new HeldThread("nats-passwords");
        serve(EmbeddedServer.start(conf("", PATIENT, """
                no_auth_user: healthy
                accounts {
                  HEALTHY { jetstream: enabled, users: [{user: healthy, password: p}, {user: u, password: %s}] }
                  GREEDY { users: [{user: a, password: %1$s}] }
                }""".formatted(hash)), hashing));
        IntStream.range(0, 20).forEach(i -> knock("a", "guess" + i, i + 1));
        RawClient user = knock("u", "secret", 21);

        hashing.allow(2);

        user.expectSilenceUntilPong();
    }

    /** Returns once the login is in the queue. */
    private RawClient knock(String user, String password, int place) {
        RawClient client = keep(server.open())
                .sendConnect("\"name\":\"n\",\"user\":\"%s\",\"pass\":\"%s\"".formatted(user, password));
        Await.until(
                "login " + place,
                () -> server.broker().view().clients().open().stream()
                                .filter(each -> "n".equals(each.snapshot(false).name()))
                                .count()
                        == place);
        LoopTurns.await(server.broker());
        return client;
    }

    /** The rate is for all who use TLS on the port, so the healthy party does without. */
    private void floodHandshakes() {
        serve("allow_non_tls: true, tls { cert_file: '%s', key_file: '%s', connection_rate_limit: 2 }"
                .formatted(TlsFiles.path("server-ec.pem"), TlsFiles.path("server-ec-key.pem")));
        repeat(20, () -> keep(server.open()).trySend(new byte[] {0x16, 3, 1, 1, 0, 1}));
        Await.until("a refusal", () -> refusals().total(HANDSHAKE_RATE) > 0);
    }

    /** A healthy device has the same subscription, and misses nothing. */
    private void fillSession(boolean staysConnected) {
        serve(EmbeddedServer.start(conf("max_queued_messages: 20, max_ack_pending: 10", PATIENT)));
        MqttTestClient slow = device("slow");
        slow.subscribe("feed", 1);
        if (!staysConnected) {
            slow.disconnect();
        }
        MqttTestClient display = device("display");
        display.subscribe("feed", 1);
        MqttTestClient sensor = device("sensor");
        for (int i = 0; i < 60; i++) {
            sensor.publish("feed", "m" + i, 1);
            assertThat(display.acknowledge(display.receive()).text()).isEqualTo("m" + i);
        }
    }

    private MqttTestClient device(String id) {
        return keep(MqttTestClient.connected(server.mqttPort(), MqttTestClient.V3, TestConnect.kept(id)));
    }

    /** Each archive announces a consumer and stops, until no byte is left. The clock stands still, as if the sender trickled. */
    private void openRestores() {
        serve(tenants("", ""));
        JetStreamWire tenant = nats("a");
        RawClient greedy = keep(RawClient.connect(server.port(), USER)).send("SUB r 1\r\n");
        byte[] name = (ArchiveEntry.CONSUMERS + 'C').getBytes(ISO_8859_1);
        int restores = 0;
        String last = "";
        for (int size = 64 << 20; size > 1_000; size /= 2) {
            for (long i = size == 64 << 20 ? HeapPlan.RESTORES.limit() / size : 1; i >= 0; i--) {
                ArchiveWriter archive = new ArchiveWriter();
                archive.add(name, 0, name.length, 1, 0, 0, size);
                archive.end();
                last = beginRestore(tenant, "S" + restores++);
                sendChunk(greedy, last, archive.take());
            }
        }
        assertThat(sendChunk(greedy, last, new byte[0])).contains("restore one stream at a time");

        ArchiveWriter backup = new ArchiveWriter();
        backup.add(ArchiveEntry.file(ArchiveEntry.STATE, 1, "{}".getBytes(ISO_8859_1)));
        backup.add(new ArchiveEntry("S".getBytes(ISO_8859_1), 1, 1, new byte[0], BODY.getBytes(ISO_8859_1)));
        backup.end();
        RawClient operator = client().send("SUB r 1\r\n");
        String subject = beginRestore(healthy, "S");
        sendChunk(operator, subject, backup.take());
        assertThat(sendChunk(operator, subject, new byte[0])).contains("\"messages\":1");
    }

    private static String beginRestore(JetStreamWire wire, String stream) {
        return wire.apiJson("STREAM.RESTORE." + stream, "{'config':{'storage':'memory'}}")
                .path("deliver_subject")
                .asString();
    }

    private static String sendChunk(RawClient sender, String subject, byte[] chunk) {
        sender.send("PUB " + subject + " r " + chunk.length + "\r\n")
                .send(chunk)
                .send("\r\n")
                .readLine();
        return sender.readLine();
    }

    /** Another client of the same account uses the same service meanwhile. */
    private void askSilentService() {
        serve(tenants("imports: [{service: {account: HEALTHY, subject: 'ask.*'}}]", "")
                .replace("HEALTHY {", "HEALTHY { exports: [{service: 'ask.*'}],"));
        drain(client().send("SUB ask.silent 1\r\n").expectSilenceUntilPong());
        RawClient service = client().send("SUB ask.echo 1\r\n").expectSilenceUntilPong();
        leaveLittleHeap(false);
        tenant("PUB ask.silent r 0\r\n\r\n".repeat(50_000));
        Await.until("a refusal", () -> refusals().total(HEAP_LIMIT) > 0);

        RawClient requester = client(USER).send("SUB answer 1\r\nPUB ask.echo answer 0\r\n\r\n");
        service.send("PUB " + service.readLine().split(" ", -1)[3] + " 2\r\nok\r\n");
        requester.expect("MSG answer 1 2\r\nok\r\n");
    }

    /** A share of the test stands for whatever else fills the heap, and leaves 2 MiB to streams or to connections. */
    private void leaveLittleHeap(boolean isForStreams) {
        HeapBudget budget = server.broker().view().accounts().heap();
        HeapBudget.Share rest = budget.newShare();
        HeapBudget.Share probe = isForStreams ? budget.newShare() : budget.newConnectionShare(null);
        for (long step = budget.max(); step > 1024; step /= 2) {
            rest.add(step);
            rest.add(probe.admits(512 << 10) ? 0 : -step);
        }
    }

    private void exhaustHeap(String... steps) {
        serve(tenants("", ""));
        leaveLittleHeap(steps[0].startsWith("PUB $JS"));
        RawClient greedy = keep(RawClient.connect(server.port(), USER)).send("SUB r 1\r\n");
        for (String step : List.of(steps).subList(0, steps.length - 1)) {
            greedy.send(step);
            repeat(4, greedy::readLine);
        }
        sendLater(greedy, steps[steps.length - 1]);
        Await.until("a refusal", () -> refusals().total(HEAP_LIMIT) + refusals().total(REQUEST_LIMIT) > 0);
    }

    // ---- slow readers ----

    private void drain(RawClient reader) {
        threads.submit(reader::drainUntilClosed);
    }

    private void slowSubscribers(Pace pace, int count, String conf) {
        serve(PATIENT + conf);
        FreezableLine line = keep(new FreezableLine(server.port()));
        repeat(
                count,
                () -> drain(keep(RawClient.connect(line.port()))
                        .send("SUB feed 1\r\n")
                        .expectSilenceUntilPong()));
        pace.slowDown.accept(line);
        feed(client(), "feed", FEED_MESSAGES);
    }

    private void stuckSubscriber() {
        serve("write_deadline: 5s");
        keep(RawClient.dial(server.port(), 4096))
                .sendConnect()
                .send("SUB feed 1\r\nPING\r\n")
                .readUntil("PONG");
        feed(client(), "feed", 150);
    }

    private void slowBrowser(Pace pace) {
        serve(PATIENT + "max_pending: 5MB, websocket { listen: '127.0.0.1:-1', no_tls: true }");
        FreezableLine line = keep(new FreezableLine(server.webSocketPort()));
        WebSocketClient browser = keep(WebSocketClient.connect(line.port()))
                .send("SUB feed 1\r\n")
                .expectSilenceUntilPong();
        threads.submit(browser::drainUntilClosed);
        pace.slowDown.accept(line);
        feed(client(), "feed", FEED_MESSAGES);
    }

    private void slowDevice(Pace pace) {
        serve(PATIENT + "max_pending: 5MB");
        FreezableLine line = keep(new FreezableLine(server.mqttPort()));
        RawClient device = keep(RawClient.dial(line.port()));
        device.send("\20\15\0\4MQTT\4\2\0\0\0\1d".getBytes(ISO_8859_1)).expect("\40\2\0\0");
        device.send("\202\11\0\1\0\4feed\0".getBytes(ISO_8859_1)).receive(5);
        drain(device);
        pace.slowDown.accept(line);
        feed(client(), "feed", FEED_MESSAGES);
    }

    /** The slow leaf node, a healthy one, a subscriber and a stream all get the same messages. */
    private void slowLeafNode(Pace pace, boolean isFedByLeafNode) {
        serve(PATIENT + LEAF_PORT);
        FreezableLine line = keep(new FreezableLine(server.leafNodePort()));
        TestServer slow = keep(EmbeddedServer.start(over(line, Kind.LEAF, server, "compression: off")));
        TestServer other = keep(EmbeddedServer.start(Kind.LEAF.soliciting(server, "compression: off")));
        RawClient publisher = keep((isFedByLeafNode ? other : server).connect()).answeringPings();
        RawClient device = keep(slow.connect()).answeringPings();
        String subject = ServerLinks.subscribe(device, publisher);
        drain(device);
        RawClient display = keep(other.connect()).answeringPings().send("SUB " + subject + " 2\r\n");
        display.send("SUB ready 3\r\n").expectSilenceUntilPong();
        Await.until("the interest of the healthy leaf node", () -> {
            healthy.post("ready", "");
            return display.send("PING\r\n").readUntil("PONG").contains("MSG ");
        });
        healthy.post("ready", "last");
        display.readUntil("last");
        healthy.stream("FEED", "'storage':'file','subjects':['" + subject + "']");
        pace.slowDown.accept(line);

        feed(publisher, subject, FEED_MESSAGES, display);

        assertThat(healthy.state("FEED").path("messages").asInt()).isEqualTo(FEED_MESSAGES);
    }

    /** Publishes each message once the healthy subscribers have the one before. */
    private void feed(RawClient publisher, String subject, int count, RawClient... further) {
        List<RawClient> subscribers = new ArrayList<>(List.of(further));
        subscribers.add(
                client().answeringPings().send("SUB " + subject + " 2\r\n").expectSilenceUntilPong());
        for (int i = 0; i < count; i++) {
            publisher.send("PUB " + subject + " " + BODY.length() + "\r\n" + BODY + "\r\n");
            for (RawClient subscriber : subscribers) {
                assertThat(subscriber.readLine()).isEqualTo("MSG " + subject + " 2 " + BODY.length());
                subscriber.receive(BODY.length() + 2);
            }
        }
        subscribers.forEach(RawClient::close);
    }

    private static String over(FreezableLine line, Kind kind, TestServer other, String fields) {
        return kind.soliciting(other, fields).replace(":" + kind.portOf(other) + "'", ":" + line.port() + "'");
    }

    private void slowLink(Pace pace, Kind kind) {
        String fields = kind == Kind.ROUTE ? PLAIN : "compression: off";
        TestServer far = keep(EmbeddedServer.start("server_name: far\n" + kind.accepting(fields)));
        FreezableLine line = keep(new FreezableLine(kind.portOf(far)));
        serve(PATIENT + over(line, kind, far, fields));
        fill(pace, line, far);
    }

    private void slowGateway(Pace pace) {
        TestServer far = keep(EmbeddedServer.start("server_name: far, gateway { name: B, listen: '127.0.0.1:-1' }"));
        FreezableLine line = keep(new FreezableLine(far.gatewayPort()));
        serve(PATIENT
                + "gateway { name: A, listen: '127.0.0.1:-1', gateways: [{name: B, url: 'nats://127.0.0.1:%d'}] }"
                        .formatted(line.port()));
        Await.until("the gateway", () -> {
            server.advance(Duration.ofMillis(20));
            return !ServerLinks.of(server).gateways(false).outbound().isEmpty();
        });
        fill(pace, line, far);
    }

    private void fill(Pace pace, FreezableLine line, TestServer far) {
        RawClient publisher = keep(server.connect()).answeringPings();
        RawClient subscriber = keep(far.connect()).answeringPings();
        byte[] message = ("PUB " + ServerLinks.subscribe(subscriber, publisher) + " " + BODY.length() + "\r\n" + BODY
                        + "\r\n")
                .getBytes(ISO_8859_1);
        drain(subscriber);
        pace.slowDown.accept(line);
        threads.execute(() -> {
            boolean isOpen = true;
            while (isOpen) {
                isOpen = publisher.trySend(message);
            }
        });
        Await.until("a full link", () -> server.broker().view().loops().get(0).limitRead(1 << 20) < 1 << 20);
    }
}
