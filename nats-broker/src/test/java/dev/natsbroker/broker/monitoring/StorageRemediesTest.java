package dev.natsbroker.broker.monitoring;

import static dev.natsbroker.broker.monitoring.refusals.Counted.assertCounted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.transport.ChannelInterceptor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Causes the findings of limits and of the store, follows their remedies, and ends healthy. */
@Tag("full")
class StorageRemediesTest {
    private static final String ACCOUNT =
            "accounts { A { jetstream { %s }, users: [{user: a, password: a}] } }, no_auth_user: a";
    private static final String STREAM = "jetstream/accounts/%24+g/streams/+s";
    private static final String LIVENESS = "/healthz?js-enabled-only=true";

    @TempDir
    private Path folder;

    private MonitoredBroker broker;
    private WireClient client;

    private void start(String conf) {
        start(conf, Disk.system());
    }

    private void start(String conf, Disk disk) {
        broker = MonitoredBroker.startWithJetStream(store(), options -> with(conf, options.build()).toBuilder(), disk);
        client = broker.connect();
    }

    private Path store() {
        return folder.resolve("store");
    }

    private static BrokerOptions with(String conf, BrokerOptions options) {
        return ConfigLoader.ofProcess(MappingCheck.NONE).loadText(conf, options).options();
    }

    private void reload(String conf) {
        broker.broker().reload(with(conf, broker.view().options()));
    }

    @AfterEach
    void stop() {
        client.close();
        broker.close();
    }

    private void api(String request, String body) {
        assertThat(client.request("$JS.API." + request, body.replace('\'', '"')))
                .doesNotContain("err_code");
    }

    private void stream(String more) {
        api("STREAM.CREATE.S", "{'name':'S'" + more + "}");
    }

    private String publish(int bytes) {
        String answer = client.request("S", "x".repeat(bytes));
        assertThat(answer).doesNotContain(folder.toString());
        return answer;
    }

    private void publish(int count, int bytes) {
        IntStream.range(0, count).forEach(i -> publish(bytes));
    }

    private List<JsonNode> findings() {
        return broker.json("/findingsz").path("findings").valueStream().toList();
    }

    /** Lets time pass until there is such a finding, and checks that its remedy has the words that the test follows. */
    private void expect(String kind, String remedy) {
        JsonNode finding = Await.success(
                () -> "the finding " + kind + " in " + findings(),
                () -> findings().stream()
                        .filter(each -> each.path("kind").asString().equals(kind))
                        .findAny()
                        .orElseThrow(() -> {
                            broker.clock().advance(Duration.ofSeconds(1));
                            return new IllegalStateException();
                        }));
        assertThat(finding.path("remedy").asString()).containsIgnoringCase(remedy);
    }

    /** What was refused stays a finding for a quarter of an hour. */
    private void expectHealthy() {
        Await.until(() -> "no findings, but " + findings(), () -> {
            broker.clock().advance(Duration.ofMinutes(2));
            return findings().isEmpty();
        });
        assertThat(broker.get("/healthz").statusCode()).isEqualTo(200);
        client.close(); // it has missed its pings
        client = broker.connect();
    }

    private void expectWorking() {
        expectHealthy();
        assertThat(publish(1)).doesNotContain("error");
    }

    @Test
    void shouldEndAStreamLimitByRaisingIt() {
        start("");
        stream(",'max_msgs':10,'discard':'new'");
        publish(11, 1);

        expect("stream_limit", "raise the limit");
        api("STREAM.UPDATE.S", "{'name':'S','max_msgs':100,'discard':'new'}");

        expectWorking();
    }

    @Test
    void shouldEndTheStorageLimitOfTheServerByAPurge() {
        start("");
        stream(",'storage':'memory'");
        publish(12, 100_000);

        expect("server_storage", "purge");
        api("STREAM.PURGE.S", "");

        expectWorking();
    }

    @Test
    void shouldEndTheStorageLimitOfTheServerByRaisingIt() {
        start("");
        stream(",'storage':'memory'");
        publish(12, 100_000);

        expect("server_storage", "raise max_memory_store");
        reload("jetstream { max_memory_store: 16MB }");

        expectWorking();
    }

    @Test
    void shouldEndTheStorageLimitOfAnAccountByRaisingIt() {
        start(ACCOUNT.formatted("max_file: 100000"));
        stream("");
        publish(11, 10_000);

        expect("account_storage", "raise the account's limit");
        reload(ACCOUNT.formatted("max_file: 100MB"));

        expectWorking();
    }

    @Test
    void shouldEndTheStreamLimitOfAnAccountByDeletingOne() {
        start(ACCOUNT.formatted("max_streams: 2"));
        stream("");
        api("STREAM.CREATE.UNUSED", "{'name':'UNUSED'}");

        expect("account_limit", "delete unused ones");
        api("STREAM.DELETE.UNUSED", "");

        expectWorking();
    }

    @Test
    void shouldEndAConnectionLimitByRaisingIt() {
        start("max_connections: 1");

        expect("connection_limit", "raise max_connections");
        reload("max_connections: 10");

        expectHealthy();
    }

    @Test
    void shouldEndAFullDiskByEnlargingIt() {
        SimulatedDisk disk = new SimulatedDisk(1);
        start("", disk);
        stream("");
        disk.capacity(disk.usedBytes());
        for (int i = 0; i < 10; i++) {
            client.send("PUB S 900000\r\n" + "x".repeat(900_000) + "\r\n");
        }
        Await.until("the disk is full", () -> broker.get("/healthz").body().contains("disk is full"));

        expect("disk_space", "enlarge the disk");
        disk.capacity(1L << 40);

        expectWorking();
    }

    @Test
    void shouldEndFailingReadsByRepairingTheDisk() {
        SimulatedDisk disk = new SimulatedDisk(1);
        start("", disk);
        stream("");
        publish(3, 10_000);
        stop();
        start("", disk);
        disk.failAllReads(true);

        assertThat(client.request("$JS.API.STREAM.MSG.GET.S", "{\"seq\":2}")).contains("10008");
        expect("stream_failed", "check the disk");
        assertThat(assertCounted(broker.view().refusals(), RefusalCause.READ_FAILED)
                        .text())
                .doesNotContain(folder.toString());
        disk.failAllReads(false);

        api("STREAM.MSG.GET.S", "{'seq':2}");
        expectWorking();
    }

    @Test
    void shouldEndAFailedStoreByRepairingTheDisk() {
        SimulatedDisk disk = new SimulatedDisk(1);
        start("", disk);
        stream("");
        disk.failWrites(path -> true);
        assertThat(publish(1)).contains("10077");

        expect("store_failed", "repair the disk");
        expect("stream_failed", "remove the cause");
        assertThat(broker.get(LIVENESS).statusCode()).isEqualTo(503);
        disk.failWrites(path -> false);

        expectWorking();
    }

    @ParameterizedTest
    @ValueSource(strings = {"jetstream", "jetstream/journal", STREAM})
    void shouldEndAFailedStoreByMovingBackWhatWasMoved(String moved) throws IOException {
        start("");
        stream("");
        publish(3, 1);
        Files.move(store().resolve(moved), folder.resolve("elsewhere"));

        expect("store_failed", "move back");
        assertThat(publish(1)).contains("10077");
        assertThat(broker.get(LIVENESS).statusCode()).isEqualTo(503);
        assertThat(broker.logLines()).anyMatch(line -> line.startsWith("[FTL]"));
        broker.clock().advance(Duration.ofMinutes(1));
        Files.move(folder.resolve("elsewhere"), store().resolve(moved));

        expectHealthy();
        assertThat(publish(1)).contains("\"seq\":4");
    }

    @ParameterizedTest
    @ValueSource(strings = {"jetstream", STREAM})
    void shouldEndADeletedStoreByARestart(String deleted) throws IOException {
        start("");
        stream("");
        publish(3, 1);
        Folders.remove(Disk.system(), store().resolve(deleted));

        expect("store_failed", "restart it");
        assertThat(publish(1)).contains("10077");
        stop();
        start("");
        stream("");
        if (deleted.equals(STREAM)) {
            expect("stream_failed", "delete the kept file");
            Files.delete(fileIn("jetstream/journal-kept-0", ".entries"));
        }

        expectWorking();
    }

    @Test
    void shouldLockAnIntactStoreAgainWhoseLockFileWasDeleted() throws IOException {
        start("");
        stream("");
        Path lock = store().resolve("jetstream/lock");
        Files.delete(lock);

        Await.until("a new lock", () -> {
            broker.clock().advance(Duration.ofSeconds(1));
            return Files.exists(lock);
        });
        expectWorking();
    }

    @Test
    void shouldNoticeAJournalFileThatWasReplacedByItsCopy() throws IOException {
        start("");
        stream("");
        publish(3, 1);
        Path journal = fileIn("jetstream/journal/lane-0", ".journal");
        Disk.system().move(Files.copy(journal, folder.resolve("copy")), journal);

        expect("store_failed", "restart it");
        assertThat(publish(1)).contains("deleted, moved or replaced");
        stop();
        start("");

        expectHealthy();
        assertThat(publish(1)).contains("\"seq\":4");
    }

    private Path fileIn(String directory, String ending) throws IOException {
        try (var files = Files.walk(store().resolve(directory))) {
            return files.filter(file -> file.toString().endsWith(ending))
                    .findAny()
                    .orElseThrow();
        }
    }

    @Test
    void shouldEndAnUnreadableStreamByMovingItAway() throws IOException {
        start("");
        stream("");
        stop();
        Files.writeString(store().resolve(STREAM).resolve("stream.meta"), "garbage");
        Files.writeString(store().resolve(STREAM).resolve("stream.copy"), "garbage");
        start("");

        expect("stream_failed", "move it out of the store");
        assertThat(assertCounted(broker.view().refusals(), RefusalCause.NOT_LOADED).stream())
                .isEqualTo("S");
        assertThat(client.request("$JS.API.STREAM.CREATE.S", "{\"name\":\"S\"}"))
                .contains("err_code")
                .doesNotContain(folder.toString());
        stop();
        Files.move(store().resolve(STREAM), folder.resolve("elsewhere"));
        start("");
        stream("");

        expectWorking();
    }

    @ParameterizedTest
    @ValueSource(strings = {"jetstream/accounts/%24+g", STREAM})
    void shouldEndADirectoryThatIsALinkToNowhereByPuttingItBack(String linked) throws IOException {
        start("");
        stream("");
        stop();
        Path backup = Files.move(store().resolve(linked), folder.resolve("backup"));
        Files.createSymbolicLink(store().resolve(linked), folder.resolve("unmounted"));
        start("");

        expect("stream_failed", "by a backup");
        stop();
        Files.delete(store().resolve(linked));
        Files.move(backup, store().resolve(linked));
        start("");

        expectWorking();
    }

    @Test
    void shouldEndALostConsumerByCreatingItAgain() throws IOException {
        String consumer = "{'stream_name':'S','config':{'durable_name':'C'}}";
        start("");
        stream("");
        api("CONSUMER.CREATE.S.C", consumer);
        stop();
        for (Path file : Disk.system().list(store().resolve(STREAM).resolve("consumers"))) {
            Files.writeString(file, "garbage");
        }
        start("");

        expect("stream_failed", "create lost consumers again");
        assertCounted(broker.view().refusals(), RefusalCause.NOT_LOADED);
        api("CONSUMER.CREATE.S.C", consumer);
        stop();
        start("");

        expectWorking();
    }

    @Test
    void shouldEndALackOfMemoryByARestartWithLowerLimits() throws IOException {
        ChannelInterceptor failing = (channel, connection) ->
                channel.pipeline().fireExceptionCaught(new OutOfMemoryError("Java heap space"));
        broker = new MonitoredBroker(
                UnaryOperator.identity(), NatsBroker.builder().intercept(failing));
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), broker.broker().port())) {
            socket.getInputStream().readAllBytes(); // until the server closes it
        }

        expect("server_out_of_memory", "lower max_memory_store and max_pending, and restart");
        broker.close();
        start("max_pending: 8MB, jetstream { max_memory_store: 512KB }");

        expectHealthy();
    }
}
