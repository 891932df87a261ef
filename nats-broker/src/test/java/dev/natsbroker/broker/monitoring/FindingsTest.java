package dev.natsbroker.broker.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.BrokerOptionsBuilder;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.monitoring.meters.BrokerMeters;
import dev.natsbroker.broker.runtime.Await;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Causes the failures of one server, on a clock that stands still, and expects exactly their findings. */
@Tag("full")
class FindingsTest {
    private static final String ACCOUNTS = """
            accounts {
              A { jetstream { max_file: 100000, max_streams: 3 }, users: [{user: a, password: a}] }
              B { jetstream: enabled, users: [{user: b, password: b}] }
              SYS { users: [{user: sys, password: sys}] }
            }
            system_account: SYS
            no_auth_user: a
            """;

    @TempDir
    private Path folder;

    private MonitoredBroker broker;
    private WireClient client;

    @BeforeEach
    void start() {
        start("", Disk.system());
    }

    @AfterEach
    void stop() {
        client.close();
        broker.close();
    }

    private void start(String conf, Disk disk) {
        broker = MonitoredBroker.startWithJetStream(folder, options -> configured(options, conf), disk);
        client = broker.connect();
    }

    private static BrokerOptionsBuilder configured(BrokerOptionsBuilder options, String conf) {
        return ConfigLoader.ofProcess(MappingCheck.NONE).loadText(conf, options.build()).options().toBuilder();
    }

    private void restart(String conf) {
        stop();
        start(conf, Disk.system());
    }

    private SimulatedDisk restartOnSimulatedDisk() {
        SimulatedDisk disk = new SimulatedDisk(1);
        stop();
        start(ACCOUNTS.replace("max_file: 100000, ", ""), disk);
        return disk;
    }

    private void api(String request, String body) {
        assertThat(client.request("$JS.API." + request, body.replace('\'', '"')))
                .doesNotContain("err_code");
    }

    private void stream(String name, String more) {
        api("STREAM.CREATE." + name, "{'name':'" + name + "'" + more + "}");
    }

    /** The stream S with its consumer C. */
    private void jobs(int count, String config) {
        stream("S", "");
        api(
                "CONSUMER.CREATE.S.C",
                "{'stream_name':'S','config':{'durable_name':'C','ack_policy':'explicit'" + config + "}}");
        publish(count, 1);
    }

    private void publish(int count, int bytes) {
        IntStream.range(0, count).forEach(i -> client.request("S", "x".repeat(bytes)));
    }

    private void take() {
        client.request("$JS.API.CONSUMER.MSG.NEXT.S.C", "1");
    }

    private void answer(int job, String ack) {
        client.request("$JS.ACK.S.C.1." + job + '.' + job + ".0.0", ack);
    }

    private void work(int first, int last, String ack) {
        for (int job = first; job <= last; job++) {
            take();
            answer(job, ack);
        }
    }

    private void pass(int seconds) {
        broker.clock().advance(Duration.ofSeconds(seconds));
    }

    private static List<String> kindsOf(JsonNode page) {
        return page.path("findings")
                .valueStream()
                .map(each -> each.path("severity").asString()
                        + ' '
                        + each.path("kind").asString())
                .toList();
    }

    /** Waits for exactly these findings, and returns the first. */
    private JsonNode expect(String... kinds) {
        return Await.success(() -> "the findings " + List.of(kinds), () -> {
            JsonNode page = broker.json("/findingsz");
            if (!kindsOf(page).equals(List.of(kinds))) {
                throw new IllegalStateException(page.toString());
            }
            for (JsonNode finding : page.path("findings")) {
                assertThat(List.of("title", "cause", "remedy", "since"))
                        .allMatch(field -> !finding.path(field).asString().isEmpty());
            }
            return page.path("findings").path(0);
        });
    }

    private JsonNode askAs(String user, String request, String body) {
        try (WireClient asker = broker.connect(",\"user\":\"%s\",\"pass\":\"%s\"".formatted(user, user))) {
            return GoJson.tree(asker.request("$SYS.REQ." + request, body).getBytes(StandardCharsets.UTF_8))
                    .path("data");
        }
    }

    @Test
    void shouldFindAStreamThatRejectsAtItsLimit() {
        stream("S", ",'max_msgs':10,'discard':'new'");
        publish(8, 1);
        expect("warning stream_limit");
        publish(2, 1);
        expect("problem stream_limit");
    }

    @Test
    void shouldFindAServerThatRefusesAtItsLimit() {
        stream("S", ",'storage':'memory'");
        publish(9, 100_000);
        expect("warning server_storage");
        publish(3, 100_000);
        expect("problem server_storage");
    }

    @Test
    void shouldWarnAnAccountWithTheTimeLeftAndThenOfRefusals() {
        restart(ACCOUNTS);
        stream("S", "");
        expect();
        publish(1, 10_000);
        pass(60);
        assertThat(expect("warning account_storage").path("cause").asString()).contains("it is full in 8 minutes");

        publish(10, 10_000);
        expect("problem account_storage");
    }

    @Test
    void shouldShowAnAccountOnlyItsOwnFindings() {
        restart(ACCOUNTS);
        List.of("X", "Y", "Z").forEach(name -> stream(name, ""));
        expect("problem account_limit");

        List<String> found = List.of("problem account_limit");
        assertThat(kindsOf(askAs("a", "ACCOUNT.PING.FINDINGSZ", ""))).isEqualTo(found);
        assertThat(kindsOf(askAs("sys", "ACCOUNT.PING.FINDINGSZ", ""))).isEqualTo(found);
        assertThat(kindsOf(askAs("sys", "SERVER.PING.FINDINGSZ", ""))).isEqualTo(found);
        assertThat(kindsOf(askAs("sys", "ACCOUNT.A.FINDINGSZ", ""))).isEqualTo(found);
        assertThat(askAs("b", "ACCOUNT.PING.FINDINGSZ", "{\"account\":\"A\"}")
                        .path("status")
                        .asString())
                .isEqualTo("ok");
        assertThat(broker.get("/findingsz?acc=UNKNOWN").statusCode()).isEqualTo(400);
    }

    @Test
    void shouldFindAFullDiskAndTellAccountsWithoutDetails() {
        SimulatedDisk disk = restartOnSimulatedDisk();
        stream("S", "");
        disk.capacity(disk.usedBytes() + (100 << 20));
        expect("warning disk_space");

        disk.capacity(disk.usedBytes());
        for (int i = 0; i < 10; i++) {
            client.send("PUB S 900000\r\n" + "x".repeat(900_000) + "\r\n");
        }

        Await.until("a full disk", () -> kindsOf(broker.json("/findingsz")).contains("problem disk_space"));
        assertThat(kindsOf(askAs("b", "ACCOUNT.PING.FINDINGSZ", ""))).containsExactly("problem jetstream_impaired");
    }

    @Test
    void shouldNameAQuotaThatIsExceeded() {
        SimulatedDisk disk = restartOnSimulatedDisk();
        stream("S", "");
        disk.reportQuota();
        disk.capacity(0);

        client.send("PUB S 900000\r\n" + "x".repeat(900_000) + "\r\n");

        Await.until("the refusal", () -> kindsOf(broker.json("/findingsz")).contains("problem disk_space"));
        assertThat(broker.json("/findingsz").toString())
                .contains("Disk quota exceeded")
                .doesNotContain("is full");
    }

    @Test
    void shouldFindAFailedWrite() {
        SimulatedDisk disk = restartOnSimulatedDisk();
        stream("S", "");
        disk.failForce(1);
        client.send("PUB S 5\r\nhello\r\n");

        Await.until("the failure", () -> kindsOf(broker.json("/findingsz")).contains("problem store_failed"));
    }

    @Test
    void shouldFindAnUnreadableStreamAndKeepItsPathFromTheAccount() throws IOException {
        stream("S", "");
        stop();
        Path damaged = folder.resolve("jetstream/accounts/%24+g/streams/+s/stream.meta");
        Files.writeString(damaged, "garbage");
        Files.writeString(damaged.resolveSibling("stream.copy"), "garbage");
        start();

        assertThat(expect("problem stream_failed").path("cause").asString()).contains(folder.toString());
        assertThat(broker.get("/findingsz?acc=$G").body())
                .contains("stream_failed")
                .doesNotContain(folder.toString());
    }

    @Test
    void shouldFindTheStreamsOfARenamedAccount() {
        restart(ACCOUNTS);
        stream("S", "");
        restart(ACCOUNTS.replace("A {", "RENAMED {"));

        expect("warning account_not_served");
    }

    @Test
    void shouldFindAServerAtItsConnectionLimitAndKeepTheFirstDate() {
        restart("max_connections: 1");
        JsonNode first = expect("problem connection_limit");
        pass(10);

        assertThat(expect("problem connection_limit")).isEqualTo(first);
    }

    @Test
    void shouldFindAClientThatSendsTooMuchForFifteenMinutes() {
        broker.connect().sendLast("PUB big 2000000\r\n");
        expect("warning payload_too_large");

        pass(15 * 60);
        expect();
    }

    @Test
    void shouldFindFailingLoginsWithoutShowingCredentials() {
        restart(ACCOUNTS);
        IntStream.range(0, 10).forEach(i -> broker.connectRejected(",\"user\":\"b\",\"pass\":\"s3cr3t\""));

        assertThat(expect("warning logins_failing").toString()).doesNotContain("s3cr3t");
    }

    @Test
    void shouldFindASlowConsumer() {
        restart("max_pending: 2MB");
        try (WireClient slow = broker.connect(",\"name\":\"slow\"")) {
            IntStream.range(0, 500).forEach(sid -> slow.send("SUB flood " + sid + "\r\n"));
            client.send("PUB flood 100000\r\n" + "x".repeat(100_000) + "\r\n");

            assertThat(expect("warning client_dropped").path("cause").asString())
                    .startsWith("This concerns \"slow\" at 127.0.0.1");
        }
    }

    @Test
    void shouldFindALeafNodeThatHasLeft() {
        restart("leafnodes { listen: '127.0.0.1:-1' }");
        ServersView servers = Objects.requireNonNull(broker.view().servers());
        String conf = "server_name: edge\nleafnodes { remotes: [{url: 'nats://127.0.0.1:%d'}] }"
                .formatted(Objects.requireNonNull(servers.leafNodeAddress()).getPort());
        try (MonitoredBroker edge = MonitoredBroker.start(options -> configured(options, conf))) {
            Await.until("the leaf node", () -> !servers.leafNodes(false).isEmpty());
            Await.until("its hub", () -> kindsOf(edge.json("/findingsz")).isEmpty());
            expect();
        }

        expect("warning leaf_node_lost");
    }

    @Test
    void shouldCountTheSameFindingsInTheMeter() {
        jobs(3, "");
        work(1, 3, "+TERM");
        expect("problem consumer_failing");
        SimpleMeterRegistry registry = new SimpleMeterRegistry();

        try (BrokerMeters meters = new BrokerMeters(broker.view())) {
            meters.bindTo(registry);

            assertThat(registry.get("nats.broker.findings").gauges())
                    .filteredOn(gauge -> gauge.value() > 0)
                    .extracting(gauge -> gauge.getId().getTag("severity")
                            + ' '
                            + gauge.getId().getTag("kind")
                            + ' '
                            + gauge.value())
                    .containsExactly("problem consumer_failing 1.0");
        }
    }
}
