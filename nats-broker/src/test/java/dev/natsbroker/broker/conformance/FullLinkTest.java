package dev.natsbroker.broker.conformance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.SmallDirectMemory;
import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.gateway.GatewayFigures;
import dev.natsbroker.broker.conformance.ServerLinks.Kind;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.refusals.Refusals;
import dev.natsbroker.broker.replication.network.SystemNetwork;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.Slf4jLog;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A route, gateway or uplink that does not keep up is not closed: its senders wait, and nobody else does. */
@Tag("full")
class FullLinkTest {
    /** Links are full at a quarter of it, and would be closed at three quarters. */
    private static final long DIRECT_BYTES = 24 << 20;

    private static final long BUDGET = DIRECT_BYTES / 4;
    private static final int SIZE = 60_000;
    private static final int COUNT = 500;
    private static final String BODY = noise(0);
    private static final String LIMITS = "max_pending: 5MB\n";
    private static final String LONG_DEADLINE = "write_deadline: 1h\n";
    private static final String MQTT = "mqtt { listen: '127.0.0.1:-1' }\n";

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @TempDir
    private Path store;

    /** The server {@code near} has little memory, and sends to {@code far} over {@code line}. */
    private record Pair(EmbeddedServer near, FreezableLine line, TestServer far) {}

    /** A subscriber of the far server, and a publisher of the near one. */
    private record Flow(RawClient publisher, RawClient subscriber, String subject) {
        void publish() {
            publisher.send("PUB " + subject + " " + SIZE + "\r\n" + BODY + "\r\n");
        }

        void expectAll() {
            expectMessages(subscriber, COUNT);
        }
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        threads.shutdown();
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource({"ROUTE, off", "TLS_ROUTE, s2_fast", "LEAF, s2_fast", "TLS_LEAF, off", "WS_LEAF, off"})
    void shouldDeliverABurstAndDelayNoOtherClient(Kind kind, String compression) {
        assertBurstArrives(link(kind, "compression: " + compression, LONG_DEADLINE));
    }

    @Test
    void shouldDeliverABurstOverAGateway() {
        assertBurstArrives(gateway(""));
    }

    private Pair gateway(String conf) {
        TestServer far = keep(EmbeddedServer.start("gateway { name: B, listen: '127.0.0.1:-1' }\n" + conf));
        FreezableLine line = keep(new FreezableLine(far.gatewayPort()));
        EmbeddedServer near = startSmall(
                "gateway { name: A, listen: '127.0.0.1:-1', gateways: [{name: B, url: 'nats://127.0.0.1:%d'}] }\n"
                                .formatted(line.port())
                        + LONG_DEADLINE
                        + conf);
        Await.until("the gateway", () -> {
            near.advance(Duration.ofMillis(20));
            return connections(near).findAny().isPresent();
        });
        return new Pair(near, line, far);
    }

    private void assertBurstArrives(Pair pair) {
        Flow flow = flow(pair.near, pair.far);
        pair.line.freeze();

        CompletableFuture<Void> burst = burst(i -> flow.publish());

        awaitFull(pair.near);
        assertServesLocalClients(pair.near);
        assertThat(pending(pair.near)).isLessThan(BUDGET + (1 << 20));
        pair.line.thaw();
        flow.expectAll();
        assertThat(burst).succeedsWithin(Await.LIMIT);
        assertNoLinkClosed(pair.near);
    }

    @Test
    void shouldNotDelayThePublishersOfAnotherLink() {
        Pair pair = link(Kind.ROUTE, "", Kind.LEAF.accepting("compression: off") + LONG_DEADLINE);
        EmbeddedServer hub = pair.near;
        FreezableLine line = pair.line;
        Flow frozen = flow(hub, pair.far);
        Flow healthy = flow(hub, keep(EmbeddedServer.start(Kind.LEAF.soliciting(hub, ""))));
        line.freeze();
        CompletableFuture<Void> paused = burst(i -> frozen.publish());
        awaitFull(hub);

        for (int i = 0; i < COUNT; i++) {
            healthy.publish();
            if (i % 50 == 49) {
                expectMessages(healthy.subscriber, 50);
            }
        }

        line.thaw();
        frozen.expectAll();
        assertThat(paused).succeedsWithin(Await.LIMIT);
    }

    @Test
    void shouldNotCloseAPausedClientAsStale() {
        Pair pair = link(Kind.ROUTE, "ping_interval: 30s, ping_max: 100", LONG_DEADLINE + "ping_interval: 1s\n");
        Flow flow = flow(pair.near, pair.far);
        pair.line.freeze();
        CompletableFuture<Void> burst = burst(i -> flow.publish());
        awaitFull(pair.near);

        for (int i = 0; i < 10; i++) {
            pair.near.advance(Duration.ofSeconds(1));
            LoopTurns.await(pair.near.broker());
        }

        pair.line.thaw();
        flow.expectAll();
        assertThat(burst).succeedsWithin(Await.LIMIT);
        flow.publisher.expectSilenceUntilPong();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ROUTE", "TLS_ROUTE"})
    void shouldNotDeadlockWhenBothServersAreFull(Kind kind) {
        EmbeddedServer far = keep(EmbeddedServer.start(
                kind.accepting("compression: off") + LONG_DEADLINE, new SmallDirectMemory(4 * DIRECT_BYTES)));
        FreezableLine line = keep(new FreezableLine(kind.portOf(far)));
        EmbeddedServer near = keep(EmbeddedServer.start(
                solicitingOver(line, kind, far, "compression: off") + LONG_DEADLINE,
                new SmallDirectMemory(4 * DIRECT_BYTES)));
        Flow there = flow(near, far);
        Flow back = flow(far, near);
        line.freeze();
        List<CompletableFuture<Void>> bursts = List.of(burst(i -> twice(there)), burst(i -> twice(back)));
        awaitFull(near, 4 * BUDGET);
        awaitFull(far, 4 * BUDGET);

        line.thaw();

        for (int i = 0; i < 2 * COUNT; i++) {
            expectMessages(there.subscriber, 1);
            expectMessages(back.subscriber, 1);
        }
        assertThat(bursts).allSatisfy(burst -> assertThat(burst).succeedsWithin(Await.LIMIT));
        assertNoLinkClosed(near);
        assertNoLinkClosed(far);
    }

    private static void twice(Flow flow) {
        flow.publish();
        flow.publish();
    }

    /** The system account shares a gateway with all others. */
    @Test
    void shouldSendRaftMessagesOverAFullLink() {
        Pair pair = gateway("accounts { SYS {} }\nsystem_account: SYS\n");
        Flow flow = flow(pair.near, pair.far);
        SystemNetwork sender = keep(join(pair.near, "near"));
        Set<Integer> sizes = ConcurrentHashMap.newKeySet();
        keep(join((EmbeddedServer) pair.far, "far")).listen("raft", (from, message) -> sizes.add(message.length));
        Await.until("a heartbeat", () -> {
            sender.send("far", "raft", new byte[1]);
            return !sizes.isEmpty();
        });
        pair.line.freeze();
        CompletableFuture<Void> burst = burst(i -> flow.publish());
        awaitFull(pair.near);
        long queued = outBytes(pair.near);

        sender.send("far", "raft", new byte[5000]);

        Await.until("the heartbeat in the backlog", () -> outBytes(pair.near) > queued + 5000);
        pair.line.thaw();
        flow.expectAll();
        Await.until("the heartbeat", () -> sizes.contains(5000));
        assertThat(burst).succeedsWithin(Await.LIMIT);
    }

    private static SystemNetwork join(EmbeddedServer server, String name) {
        BrokerView view = server.broker().view();
        Refusals refusals = new Refusals(new Slf4jLog(), BrokerClock.system());
        return new SystemNetwork(name, null, view.accounts().systemAccount(), view.loops(), new Random(1), refusals);
    }

    @Test
    void shouldNotCloseAServerAsStaleWhileItSendsItsBacklog() {
        EmbeddedServer server = startSmall("cluster { name: C1, listen: '127.0.0.1:-1' }\n");
        RoutePeer peer = keep(RoutePeer.join(server, "B"));
        String backlog = ("RMSG $G foo " + SIZE + "\r\n" + BODY + "\r\n").repeat(5);

        for (int i = 0; i < 6; i++) {
            peer.socket().send(backlog + "PING\r\n").readUntil("PONG");
            server.advance(Duration.ofSeconds(30));
            LoopTurns.await(server.broker());
        }

        peer.socket().send("PING\r\n").readUntil("PONG");
        Await.until("a stale connection", () -> {
            server.advance(Duration.ofSeconds(30));
            return connections(server).findAny().isEmpty();
        });
    }

    @Test
    void shouldResumeAtOnceWhenThePeerIsKilled() {
        Pair pair = link(Kind.ROUTE, "", LONG_DEADLINE);
        Flow flow = flow(pair.near, pair.far);
        pair.line.freeze();
        CompletableFuture<Void> burst = burst(i -> flow.publish());
        awaitFull(pair.near);

        pair.line.cut();

        assertThat(burst).succeedsWithin(Await.LIMIT);
        flow.publisher.expectSilenceUntilPong();
    }

    @Test
    void shouldResumeAtTheWriteDeadlineOfAFrozenPeer() {
        Pair pair = link(Kind.ROUTE, "", "write_deadline: 10s\n");
        Flow flow = flow(pair.near, pair.far);
        pair.line.freeze();
        CompletableFuture<Void> burst = burst(i -> flow.publish());
        awaitFull(pair.near);

        pair.near.advance(Duration.ofSeconds(9));
        assertServesLocalClients(pair.near);
        assertNoLinkClosed(pair.near);
        Await.until("the deadline", () -> {
            pair.near.advance(Duration.ofSeconds(1));
            return ServerLinks.of(pair.near).slowPeers() == 1;
        });

        assertThat(burst).succeedsWithin(Await.LIMIT);
        flow.publisher.expectSilenceUntilPong();
    }

    @Test
    void shouldStayWithinTheMemoryWithAThousandPublishers() {
        TestServer far = keep(EmbeddedServer.start(Kind.ROUTE.accepting("") + "max_pending: 128MB"));
        FreezableLine line = keep(new FreezableLine(far.clusterPort()));
        EmbeddedServer near = keep(EmbeddedServer.start(
                solicitingOver(line, Kind.ROUTE, far, "") + LONG_DEADLINE, new SmallDirectMemory(2 * DIRECT_BYTES)));
        Flow flow = flow(near, far);
        byte[] messages = ("PUB " + flow.subject + " 4000\r\n" + "x".repeat(4000) + "\r\n")
                .repeat(15)
                .getBytes(ISO_8859_1);
        List<RawClient> publishers =
                Stream.generate(() -> keep(near.connect())).limit(1000).toList();
        line.freeze();

        CompletableFuture<Void> burst =
                CompletableFuture.runAsync(() -> publishers.forEach(each -> each.send(messages)), threads);

        awaitFull(near, 2 * BUDGET);
        assertThat(pending(near)).isLessThan(2 * BUDGET + 1000 * (17 << 10));
        line.thaw();
        for (int i = 0; i < 15_000; i++) {
            flow.subscriber.expect("MSG " + flow.subject + " 1 4000\r\n").receive(4002);
        }
        assertThat(burst).succeedsWithin(Await.LIMIT);
        assertNoLinkClosed(near);
    }

    @Test
    void shouldDropInsteadOfPausingWithNoFastProducerStall() {
        Pair pair = link(Kind.ROUTE, "", LONG_DEADLINE + "no_fast_producer_stall: true\n");
        Flow flow = flow(pair.near, pair.far);
        pair.line.freeze();

        assertThat(burst(i -> flow.publish())).succeedsWithin(Await.LIMIT);

        flow.publisher.expectSilenceUntilPong();
        assertThat(pending(pair.near)).isLessThan(BUDGET + (1 << 20));
        assertThat(pair.near.broker().view().clients().stalledClients()).isZero();
        assertNoLinkClosed(pair.near);
    }

    @Test
    void shouldPauseAWebSocketClient() {
        Pair pair = link(Kind.ROUTE, "", LONG_DEADLINE + "websocket { listen: '127.0.0.1:-1', no_tls: true }\n");
        Flow flow = flow(pair.near, pair.far);
        WebSocketClient publisher = keep(WebSocketClient.connect(pair.near.webSocketPort()));
        byte[] message = ("PUB " + flow.subject + " " + SIZE + "\r\n" + BODY + "\r\n").getBytes(ISO_8859_1);

        assertWaits(pair, flow, i -> publisher.send(WebSocketClient.FINAL | WebSocketClient.BINARY, message));
    }

    /** A retained message is routed after its read, once it is stored. */
    @ParameterizedTest(name = "first byte {0}")
    @ValueSource(ints = {0x30, 0x31, 0x32})
    void shouldPauseAnMqttClientBeyondItsKeepAlive(int firstByte) {
        Pair pair = link(Kind.LEAF, "", LONG_DEADLINE + MQTT + jetStream());
        Flow flow = flow(pair.near, pair.far);
        RawClient device = keep(RawClient.dial(pair.near.mqttPort()));
        device.send(packet(0x10, "\0\4MQTT\4\2\0\1\0\1d")).expect("\40\2\0\0");
        pair.line.freeze();

        CompletableFuture<Void> burst = burst(i -> {
            String id = firstByte == 0x32 ? "" + (char) (1 + i / 100) + (char) (i % 100) : "";
            device.send(packet(firstByte, "\0" + (char) flow.subject.length() + flow.subject + id + BODY));
        });

        awaitFull(pair.near);
        awaitPause(pair.near);
        pair.near.advance(Duration.ofSeconds(2));
        assertServesLocalClients(pair.near);
        pair.line.thaw();
        flow.expectAll();
        assertThat(burst).succeedsWithin(Await.LIMIT);
        assertNoLinkClosed(pair.near);
    }

    @Test
    void shouldPauseTheLinkFromWhichTheMessagesArrive() {
        Pair pair = link(Kind.ROUTE, "", Kind.LEAF.accepting("compression: off") + LONG_DEADLINE);
        Flow flow = flow(keep(EmbeddedServer.start(Kind.LEAF.soliciting(pair.near, ""))), pair.far);

        assertWaits(pair, flow, i -> flow.publish());
    }

    @Test
    void shouldNotPauseARouteForALeafNode() {
        EmbeddedServer hub =
                startSmall(Kind.LEAF.accepting("compression: off") + Kind.ROUTE.accepting("") + LONG_DEADLINE);
        FreezableLine line = keep(new FreezableLine(hub.leafNodePort()));
        TestServer leaf = keep(EmbeddedServer.start(solicitingOver(line, Kind.LEAF, hub, "")));
        TestServer member = keep(EmbeddedServer.start(Kind.ROUTE.soliciting(hub, "")));
        Flow frozen = flow(member, leaf);
        Flow other = flow(member, hub);
        line.freeze();

        assertThat(burst(i -> frozen.publish())).succeedsWithin(Await.LIMIT);
        frozen.publisher.send("PING\r\n");
        assertThat(frozen.publisher.readLine()).isEqualTo("PONG");
        other.publish();

        expectMessages(other.subscriber, 1);
    }

    @Test
    void shouldDeliverABurstThatFitsToALeafNode() {
        Pair pair = hub("");
        Flow flow = flow(pair.near, pair.far);
        int fitting = (int) (BUDGET / SIZE);
        pair.line.freeze();

        for (int i = 0; i < fitting; i++) {
            flow.publish();
        }

        flow.publisher.expectSilenceUntilPong();
        pair.line.thaw();
        expectMessages(flow.subscriber, fitting);
        assertNoLinkClosed(pair.near);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CONSUMER.CREATE.S {'stream_name':'S','config':{'deliver_subject':'INBOX','ack_policy':'none'}}",
                "CONSUMER.MSG.NEXT.S.C {'batch':500}",
                "DIRECT.GET.S {'seq':1,'batch':500,'max_bytes':100000000}"
            })
    void shouldNotCloseALeafNodeForWhatItReadsFromAStream(String request) {
        Pair pair = hub(jetStream());
        Flow flow = flow(pair.near, pair.far);
        fillStream(flow.publisher);
        String[] parts = request.replace("INBOX", flow.subject).split(" ", 2);
        pair.line.freeze();

        ask(flow.publisher, parts[0], request.contains("INBOX") ? "nobody" : flow.subject, parts[1]);

        keepTimeRunning(pair.near);
        Await.until("a backlog", () -> pending(pair.near) > BUDGET / 4);
        assertServesLocalClients(pair.near);
        pair.line.thaw();
        flow.expectAll();
        assertNoLinkClosed(pair.near);
    }

    private Pair hub(String conf) {
        EmbeddedServer hub = startSmall(Kind.LEAF.accepting("compression: off") + LONG_DEADLINE + conf);
        FreezableLine line = keep(new FreezableLine(hub.leafNodePort()));
        return new Pair(hub, line, keep(EmbeddedServer.start(solicitingOver(line, Kind.LEAF, hub, ""))));
    }

    private void assertWaits(Pair pair, Flow flow, IntConsumer publish) {
        pair.line.freeze();
        CompletableFuture<Void> burst = burst(publish);
        awaitFull(pair.near);
        pair.line.thaw();
        flow.expectAll();
        assertThat(burst).succeedsWithin(Await.LIMIT);
        assertNoLinkClosed(pair.near);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CONSUMER.CREATE.S {'stream_name':'S','config':{'deliver_subject':'INBOX','ack_policy':'none'}}",
                "CONSUMER.MSG.NEXT.S.C {'batch':500}",
                "DIRECT.GET.S {'seq':1,'batch':500,'max_bytes':100000000}"
            })
    void shouldLetTheReadersOfAStreamWait(String request) {
        Pair pair = link(Kind.LEAF, "", LONG_DEADLINE + jetStream());
        Flow flow = flow(pair.near, pair.far);
        fillStream(flow.publisher);
        String[] parts = request.replace("INBOX", flow.subject).split(" ", 2);
        pair.line.freeze();

        ask(flow.publisher, parts[0], request.contains("INBOX") ? "nobody" : flow.subject, parts[1]);

        keepTimeRunning(pair.near);
        awaitFull(pair.near);
        assertThat(pending(pair.near)).isLessThan(BUDGET + (1 << 20));
        pair.line.thaw();
        flow.expectAll();
        assertNoLinkClosed(pair.near);
    }

    @Test
    void shouldServeALocalWorkerWhileAnotherWaitsForItsLink() {
        Pair pair = link(Kind.LEAF, "", LONG_DEADLINE + jetStream());
        Flow flow = flow(pair.near, pair.far);
        fillStream(flow.publisher);
        pair.line.freeze();
        ask(flow.publisher, "CONSUMER.MSG.NEXT.S.C", flow.subject, "{'batch':500}");
        keepTimeRunning(pair.near);
        awaitFull(pair.near);

        RawClient worker = keep(pair.near.connect()).answeringPings().send("SUB work 1\r\n");
        ask(worker, "CONSUMER.MSG.NEXT.S.C", "work", "{'batch':20}");

        expectMessages(worker, 20);
        assertNoLinkClosed(pair.near);
    }

    @Test
    void shouldLetASnapshotWaitBeyondItsTimeout() {
        Pair pair = link(Kind.LEAF, "", LONG_DEADLINE + jetStream());
        Flow flow = flow(pair.near, pair.far);
        fillStream(flow.publisher, FullLinkTest::noise);
        pair.line.freeze();
        String wanted = "{'deliver_subject':'" + flow.subject + "','window_size':33554432}";
        ask(flow.publisher, "STREAM.SNAPSHOT.S", "nobody", wanted);
        // The sockets can take a part of the backlog after the snapshot has paused, which sends more only after an
        // acknowledgement.
        awaitFull(pair.near, BUDGET, flow::publish);
        assertServesLocalClients(pair.near);
        awaitFull(pair.near, BUDGET, flow::publish);

        pair.near.advance(Duration.ofSeconds(6));
        assertServesLocalClients(pair.near);
        pair.line.thaw();

        String[] line = flow.subscriber.readLine().split(" ");
        for (; line[0].equals("MSG"); line = flow.subscriber.readLine().split(" ")) {
            flow.subscriber.receive(Integer.parseInt(line[line.length - 1]) + 2);
            if (line.length == 5) {
                flow.subscriber.send("PUB " + line[3] + " 0\r\n\r\n");
            }
        }
        assertThat(flow.subscriber.readLine()).isEqualTo("NATS/1.0 204");
        assertNoLinkClosed(pair.near);
    }

    private void fillStream(RawClient client) {
        fillStream(client, i -> BODY);
    }

    private void fillStream(RawClient client, IntFunction<String> bodies) {
        client.send("SUB answer 9\r\n");
        ask(client, "STREAM.CREATE.S", "answer", "{'name':'S','subjects':['in'],'allow_direct':true}");
        expectSuccess(client);
        String consumer =
                "{'stream_name':'S','config':{'durable_name':'C','ack_policy':'explicit','ack_wait':3600000000000}}";
        ask(client, "CONSUMER.CREATE.S.C", "answer", consumer);
        expectSuccess(client);
        for (int i = 1; i <= COUNT; i++) {
            client.send("PUB in " + (i % 50 == 0 ? "answer " : "") + SIZE + "\r\n" + bodies.apply(i) + "\r\n");
            if (i % 50 == 0) {
                expectSuccess(client);
            }
        }
    }

    private static void ask(RawClient client, String api, String reply, String json) {
        client.send(
                "PUB $JS.API." + api + " " + reply + " " + json.length() + "\r\n" + json.replace('\'', '"') + "\r\n");
    }

    private static void expectSuccess(RawClient client) {
        assertThat(client.readLine()).startsWith("MSG answer");
        assertThat(client.readLine()).doesNotContain("\"error\"");
    }

    /** The pauses of a stream's readers run on the broker's clock. */
    private void keepTimeRunning(EmbeddedServer server) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        CompletableFuture<Void> running = CompletableFuture.runAsync(
                () -> Await.until("the end of the test", () -> {
                    server.advance(Duration.ofMillis(5));
                    return ended.isDone();
                }),
                threads);
        keep(() -> {
            ended.complete(true);
            running.join();
        });
    }

    private String jetStream() {
        return "server_name: near\njetstream { domain: near, store_dir: '" + store + "' }\n";
    }

    private Pair link(Kind kind, String fields, String conf) {
        TestServer far = keep(EmbeddedServer.start(kind.accepting(fields)));
        FreezableLine line = keep(new FreezableLine(kind.portOf(far)));
        String linkFields = fields.isEmpty() ? "compression: off" : fields;
        return new Pair(startSmall(solicitingOver(line, kind, far, linkFields) + conf), line, far);
    }

    private static String solicitingOver(FreezableLine line, Kind kind, TestServer other, String fields) {
        return kind.soliciting(other, fields).replace(":" + kind.portOf(other) + "'", ":" + line.port() + "'");
    }

    private EmbeddedServer startSmall(String conf) {
        return keep(EmbeddedServer.start(conf + LIMITS, new SmallDirectMemory(DIRECT_BYTES)));
    }

    private Flow flow(TestServer from, TestServer to) {
        RawClient publisher = keep(from.connect()).answeringPings();
        RawClient subscriber = keep(to.connect("\"headers\":true")).answeringPings();
        return new Flow(publisher, subscriber, ServerLinks.subscribe(subscriber, publisher));
    }

    private CompletableFuture<Void> burst(IntConsumer publish) {
        return CompletableFuture.runAsync(
                () -> {
                    for (int i = 0; i < COUNT; i++) {
                        publish.accept(i);
                    }
                },
                threads);
    }

    private static void expectMessages(RawClient subscriber, int count) {
        for (int i = 0; i < count; i++) {
            String line = subscriber.readLine();
            int size = Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1));
            String message = new String(subscriber.receive(size + 2), ISO_8859_1);
            assertThat(message.endsWith(BODY + "\r\n")).as(line).isTrue();
        }
    }

    private static void awaitFull(EmbeddedServer server) {
        awaitFull(server, BUDGET);
    }

    private static void awaitFull(EmbeddedServer server, long budget) {
        awaitFull(server, budget, () -> {});
    }

    /**
     * Waits until the backlog has stopped growing for longer than any brief stall. Its buffers are at least half filled.
     *
     * @param addMore is called while the backlog stands still below the budget
     */
    private static void awaitFull(EmbeddedServer server, long budget, Runnable addMore) {
        AtomicLong last = new AtomicLong();
        AtomicLong changedNanos = new AtomicLong();
        Await.until("a full link", () -> {
            assertNoLinkClosed(server);
            long pending = pending(server);
            if (last.getAndSet(pending) != pending) {
                changedNanos.set(System.nanoTime());
            }
            boolean standsStill = System.nanoTime() - changedNanos.get() > 50_000_000;
            boolean isFull = pending > budget / 2 && isShortOfMemory(server);
            if (standsStill && !isFull && pending > 0) {
                addMore.run();
            }
            return standsStill && isFull;
        });
    }

    /** A sender notices a full link only with its next message. */
    private static void awaitPause(EmbeddedServer server) {
        assertServesLocalClients(server);
        awaitFull(server);
    }

    private static boolean isShortOfMemory(EmbeddedServer server) {
        LoopContext loop = server.broker().view().loops().get(0);
        return loop.limitRead(LoopContext.READ_SIZE) < LoopContext.READ_SIZE;
    }

    private static long pending(EmbeddedServer server) {
        return connections(server).mapToLong(PeerFigures::pendingBytes).sum();
    }

    private static long outBytes(EmbeddedServer server) {
        return connections(server).mapToLong(link -> link.traffic().outBytes()).sum();
    }

    private static Stream<PeerFigures> connections(EmbeddedServer server) {
        return Stream.concat(
                ServerLinks.connectionsOf(server).stream(),
                ServerLinks.of(server).gateways(false).outbound().values().stream()
                        .map(GatewayFigures.Outbound::connection));
    }

    private static void assertNoLinkClosed(EmbeddedServer server) {
        assertThat(ServerLinks.of(server).slowPeers())
                .as("links closed as slow")
                .isZero();
    }

    private static void assertServesLocalClients(EmbeddedServer server) {
        try (RawClient local = server.connect().answeringPings()) {
            local.send("SUB local 1\r\n");
            for (int i = 0; i < 10; i++) {
                local.send("PUB local " + SIZE + "\r\n" + BODY + "\r\n");
                expectMessages(local, 1);
            }
        }
    }

    private static byte[] packet(int firstByte, String body) {
        ByteArrayOutputStream packet = new ByteArrayOutputStream();
        packet.write(firstByte);
        int left = body.length();
        for (; left > 0x7f; left >>= 7) {
            packet.write(left & 0x7f | 0x80);
        }
        packet.write(left);
        packet.writeBytes(body.getBytes(ISO_8859_1));
        return packet.toByteArray();
    }

    /** Letters that do not compress. */
    private static String noise(int seed) {
        byte[] bytes = new byte[SIZE / 4 * 3];
        new Random(seed).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    private <T extends AutoCloseable> T keep(T resource) {
        opened.push(resource);
        return resource;
    }
}
