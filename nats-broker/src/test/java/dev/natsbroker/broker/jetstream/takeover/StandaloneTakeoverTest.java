package dev.natsbroker.broker.jetstream.takeover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.disk.SmallFiles;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.takeover.format.BlockBuilder;
import dev.natsbroker.broker.jetstream.takeover.format.TakeoverException;
import dev.natsbroker.broker.monitoring.findings.Finding;
import dev.natsbroker.broker.monitoring.findings.FindingKind;
import dev.natsbroker.broker.monitoring.findings.Findings;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamProblems;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.Sweep;
import io.nats.client.Message;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** This server starts on stores that nats-server has written. */
@Tag("full")
class StandaloneTakeoverTest {
    private static final String KEYS = "key: second, prev_key: first";

    private final Deployment deployment = new Deployment(Path.of("/stores"));
    private final Path store = deployment.store("S");
    private final Path orders = store.resolve("A/streams/ORDERS");
    private final Path home = store.resolve("$G/nats-broker");
    private SimulatedDisk disk = new SimulatedDisk(1);

    @AfterEach
    void close() {
        deployment.close();
    }

    private KeptStore given(String name) throws IOException {
        KeptStore kept = KeptStore.named(name);
        disk.capacity(64 << 20);
        kept.writeTo(disk, store);
        return kept;
    }

    private NatsBroker start() {
        return deployment.start("S", builder -> builder.disk(disk));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"2.9.10", "2.9.10-aes-killed", "2.10.27", "2.10.27-encrypted-later", "2.15.1", "2.15.1-rotated"})
    void shouldServeWhatNatsServerServedAndLeaveItsFiles(String name) throws Exception {
        KeptStore kept = given(name);
        deployment.encrypted(name.contains("-") ? KEYS : "");

        AccountClient.assertServes(start().port(), kept.served());

        assertThat(deployment.errors()).isEmpty();
        assertThat(deployment.log).anyMatch(line -> line.contains("Delete '" + orders.getParent()));
        assertThat(deployment.log.toString().contains("not stopped cleanly")).isEqualTo(name.endsWith("killed"));
        deployment.close();
        for (Map.Entry<String, byte[]> file : kept.files().entrySet()) {
            assertThat(disk.read(store.resolve(file.getKey())))
                    .as(file.getKey())
                    .isEqualTo(file.getValue());
        }
    }

    @Test
    void shouldApplyTombstonesAndLimitsAfterAKill() throws Exception {
        KeptStore kept = given("2.15.1-killed");

        Map<String, String> differences =
                AccountClient.differences(AccountClient.describeAll(start().port()), kept.served());

        assertThat(differences.keySet())
                .as("consumers are written lazily, and a purge leaves no tombstones")
                .allMatch(asset -> asset.contains(".") || asset.startsWith("LOG"));
        assertThat(deployment.log).anyMatch(line -> line.contains("not stopped cleanly"));
    }

    @Test
    void shouldContinueWithIdsSequencesAndPendingMessages() throws Exception {
        given("2.15.1");
        try (AccountClient client = AccountClient.of(start().port(), "a")) {
            long last = client.state("ORDERS", "last_seq");
            var stored = client.connection().jetStreamManagement().getLastMessage("ORDERS", "orders.2");
            JsonNode repeated = client.publish(
                    "orders.2", "", "Nats-Msg-Id", stored.getHeaders().getFirst("Nats-Msg-Id"));
            assertThat(repeated.path("seq").asLong()).isEqualTo(stored.getSeq());
            assertThat(client.publish("orders.2", "").path("seq").asLong()).isEqualTo(last + 1);

            long pending = client.state("JOBS", "first_seq");
            client.connection()
                    .request("$JS.ACK.JOBS.worker.1." + pending + ".1.0.0", "-NAK".getBytes(UTF_8), Await.LIMIT);
            Message again = client.pull("JOBS.worker");
            assertThat(again.metaData().streamSequence()).isEqualTo(pending);
            assertThat(again.metaData().deliveredCount()).isGreaterThan(1);
        }
    }

    @Test
    void shouldKeepLaterChangesThroughAPowerLoss() throws Exception {
        given("2.15.1");
        int port = start().port();
        try (AccountClient client = AccountClient.of(port, "a")) {
            client.api("STREAM.DELETE.LOG", "");
            client.api("CONSUMER.DELETE.ORDERS.some", "");
            client.publish("orders.1", "new");
            client.pull("ORDERS.all").ackSync(Await.LIMIT);
        }
        Map<String, String> served = AccountClient.describeAll(port);
        disk = disk.image(true);

        AccountClient.assertServes(start().port(), served);
    }

    @Sweep(20)
    void shouldContinueAfterAKillOrPowerLossAtAnyMoment(long seed) throws Exception {
        disk = new SimulatedDisk(seed);
        KeptStore kept = given("2.15.1");
        deployment.encrypted(seed % 2 == 0 ? KEYS : "");
        SplittableRandom random = new SplittableRandom(seed);
        for (int run = 0; run < 3; run++) {
            boolean isPowerLoss = random.nextBoolean();
            long operations = random.nextInt(250);
            SimulatedDisk current = disk;
            deployment
                    .start(
                            "S",
                            builder -> builder.disk(current).log(Deployment.logTo(line -> {
                                if (line.contains("to start JetStream")) {
                                    current.takeImageAfter(operations, isPowerLoss);
                                }
                            })))
                    .stop();
            disk = disk.image(isPowerLoss);
        }

        AccountClient.assertServes(start().port(), kept.served());
        assertThat(deployment.errors()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "key: wrong", "key: second"})
    void shouldNotStartWithoutAllKeys(String keys) throws Exception {
        KeptStore kept = given("2.15.1-rotated");

        deployment.encrypted(keys);
        assertThatThrownBy(this::start)
                .hasMessageContainingAll("meta.key cannot be decrypted", "set jetstream.key, and prev_key");

        deployment.encrypted(KEYS);
        AccountClient.assertServes(start().port(), kept.served());
    }

    @Test
    void shouldContinueInTheMiddleOfAStreamWhenAFullDiskHasGrown() throws Exception {
        disk.capacity(500 << 20);
        Path stream = givenStream("'duplicate_window':" + History.CENTURY_NANOS);
        for (int i = 1; i <= 150; i++) {
            replace(
                    stream.resolve("msgs/" + i + ".blk"),
                    new BlockBuilder("S", i)
                            .add(i, "s", "x".repeat(1 << 20), "Nats-Msg-Id: " + i)
                            .bytes());
        }
        ServerLog shrinking = Deployment.logTo(line -> {
            if (line.contains(": 0.0 MiB of")) {
                disk.capacity(disk.usedBytes() + (140 << 20));
            }
        });
        assertThatThrownBy(() ->
                        deployment.start("S", builder -> builder.disk(disk).log(shrinking)))
                .hasMessageContaining("is full: enlarge the volume");
        disk.capacity(disk.usedBytes() + (120 << 20)); // too little for a second copy

        try (AccountClient client = AccountClient.of(start().port(), "a")) {
            assertThat(client.state("S", "messages")).isEqualTo(150);
            for (int id : new int[] {1, 100, 150}) {
                assertThat(client.publish("s", "", "Nats-Msg-Id", "" + id)
                                .path("seq")
                                .asInt())
                        .isEqualTo(id);
            }
        }
    }

    @Test
    void shouldCompleteAnAtomicBatchThatWasBeingCommitted() throws Exception {
        disk.capacity(64 << 20);
        Path stream = givenStream("'allow_atomic':true");
        BlockBuilder staged = new BlockBuilder(ShortHash.of("b"), 1)
                .add(1, "s", "one", "Nats-Batch-Id: b", "Nats-Batch-Sequence: 1")
                .add(2, "s", "two", "Nats-Batch-Id: b", "Nats-Batch-Sequence: 2")
                .add(3, "s", "", "Nats-Batch-Id: b", "Nats-Batch-Sequence: 3", "Nats-Batch-Commit: eob");
        replace(stream.resolve("batches/" + ShortHash.of("b") + "/msgs/1.blk"), staged.bytes());
        replace(
                stream.resolve("msgs/1.blk"),
                new BlockBuilder("S", 1)
                        .add(7, "s", "one", "Nats-Batch-Id: b", "Nats-Batch-Sequence: 1")
                        .bytes());

        try (AccountClient client = AccountClient.of(start().port(), "a")) {
            assertThat(client.state("S", "last_seq")).isEqualTo(8);
            assertThat(client.next("S", 8).path("data").binaryValue())
                    .asString(UTF_8)
                    .isEqualTo("two");
            assertThat(client.next("S", 8).path("hdrs").binaryValue())
                    .asString(UTF_8)
                    .contains("Nats-Batch-Commit: 1");
        }
    }

    @Test
    void shouldNotBringBackOldValuesOfAPurgedKeyWithoutAnIndex() throws Exception {
        disk.capacity(64 << 20);
        BlockBuilder block = new BlockBuilder("S", 1)
                .add(1, "s", "secret")
                .add(2, "t", "other")
                .add(3, "s", "", "Nats-Rollup: sub");
        replace(givenStream("'allow_rollup_hdrs':true").resolve("msgs/1.blk"), block.bytes());

        assertThat(AccountClient.describeAll(start().port())).containsOnlyKeys("S", "S 2", "S 3");
    }

    private Path givenStream(String fields) throws IOException {
        Path stream = store.resolve("A/streams/S");
        String config =
                "{'Created':'2026-01-01T00:00:00Z','name':'S','subjects':['s'],'storage':'file','max_msg_size':-1,"
                        + fields + "}";
        replace(stream.resolve("meta.inf"), config.replace('\'', '"').getBytes(UTF_8));
        return stream;
    }

    @Test
    void shouldNotStartOnAStreamOfALaterVersion() throws Exception {
        given("2.15.1");
        String config = new String(disk.read(orders.resolve("meta.inf")), UTF_8);
        replace(
                orders.resolve("meta.inf"),
                config.replace("level\":\"0", "level\":\"9").getBytes(UTF_8));
        disk.delete(orders.resolve("meta.sum"));

        assertThatThrownBy(this::start).hasMessageContainingAll("API level 9", "2.9 to 2.15");
    }

    @Test
    void shouldNotStartWithTooLittleSpace() throws Exception {
        given("2.9.10");
        replace(orders.resolve("msgs/99.blk"), new byte[30 << 20]);

        assertThatThrownBy(this::start).hasMessageContainingAll("need about 38", "enlarge the volume");
        assertThat(disk.exists(home.resolve(".takeover"))).isFalse();
    }

    @Test
    void shouldNotStartAfterNatsServerHasWrittenAgain() throws Exception {
        given("2.15.1");
        start().stop();
        replace(orders.resolve("msgs/99.blk"), new byte[30]);

        assertThatThrownBy(this::start)
                .hasMessageContaining("nats-server has written to stream 'A > ORDERS' after this server took it over");
    }

    @Test
    void shouldNotAddOldStreamsToAStoreThatIsInUse() throws Exception {
        disk.capacity(64 << 20);
        try (NatsBroker broker = start();
                AccountClient client = AccountClient.of(broker.port(), "a")) {
            client.api("STREAM.CREATE.OWN", "{'name':'OWN'}");
        }
        given("2.15.1");

        NatsBroker broker = start();

        assertThat(AccountClient.describeAll(broker.port())).containsOnlyKeys("OWN");
        assertThat(problemsOf(broker)).singleElement().asString().contains("already has data of its own");
        assertThat(dryRun()).anyMatch(line -> line.startsWith("Left out: stream 'A > ORDERS'"));
    }

    @Test
    void shouldNotStartAfterNatsServerHasRunUntilOneSideIsMovedAway() throws Exception {
        KeptStore kept = given("2.15.1");
        try (NatsBroker broker = start();
                AccountClient client = AccountClient.of(broker.port(), "a")) {
            client.api("STREAM.DELETE.LOG", "");
        }
        Folders.remove(disk, store.resolve(".snap-staging")); // as nats-server does when it starts

        assertThatThrownBy(this::dryRun).hasMessageContaining("nats-server has run on this store");
        assertThatThrownBy(this::start).hasMessageContainingAll("nats-server has run on this store", "'" + home + "'");
        Folders.remove(disk, home);
        AccountClient.assertServes(start().port(), kept.served());
    }

    @Test
    void shouldKeepItsDataWhenTheDirectoriesThatItNamesAreDeleted() throws Exception {
        KeptStore kept = given("2.15.1");
        start().stop();
        Folders.remove(disk, orders.getParent());
        Folders.remove(disk, store.resolve("accounts/streams"));

        NatsBroker broker = start();

        AccountClient.assertServes(broker.port(), kept.served());
        assertThat(problemsOf(broker)).isEmpty();
        assertThat(disk.exists(store.resolve(".snap-staging"))).isFalse();
    }

    @Test
    void shouldOpenAStoreThatAnEarlierReleaseHasTakenOverInPlace() throws Exception {
        disk.capacity(64 << 20);
        replace(
                givenStream("'max_msgs':9").resolve("msgs/1.blk"),
                new BlockBuilder("S", 1).add(1, "s", "old").bytes());
        try (NatsBroker broker = start();
                AccountClient client = AccountClient.of(broker.port(), "a")) {
            client.publish("s", "new");
        }
        disk.delete(home.resolve(".takeover/detects-rollback"));
        for (Path path : disk.list(home)) {
            disk.move(path, store.resolve(path.getFileName()));
        }
        Folders.remove(disk, home.getParent());
        Folders.remove(disk, store.resolve(".snap-staging"));

        try (NatsBroker broker = start()) {
            assertThat(AccountClient.describeAll(broker.port())).containsOnlyKeys("S", "S 1", "S 2");
            assertThat(problemsOf(broker)).isEmpty();
            assertThat(disk.exists(home)).isFalse();
        }
        Folders.make(disk, home);
        assertThatThrownBy(this::start).hasMessageContaining("has this server's data twice");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock", "reserve", "journal", "accounts", "cluster", ".hidden", "team/orders"})
    void shouldServeAnAccountOfAnyName(String name) throws Exception {
        disk.capacity(64 << 20);
        Path stream = givenStream("'max_msgs':9");
        replace(
                stream.resolve("msgs/1.blk"),
                new BlockBuilder("S", 1).add(1, "s", "old").bytes());
        Folders.make(disk, store.resolve(name));
        disk.move(stream.getParent(), store.resolve(name).resolve("streams"));
        deployment.accounts("accounts { '" + name + "' { jetstream: enabled, users: [{ user: a, password: a }] } }");

        for (int sequence = 2; sequence <= 3; sequence++) {
            try (NatsBroker broker = start();
                    AccountClient client = AccountClient.of(broker.port(), "a")) {
                assertThat(client.publish("s", "").path("seq").asInt()).isEqualTo(sequence);
                assertThat(problemsOf(broker)).isEmpty();
            }
        }
    }

    @Test
    void shouldNotBeHealthyWithStreamsOfARemovedAccountUntilTheyAreSkipped() throws Exception {
        given("2.15.1");
        deployment.accounts("accounts { A { jetstream: enabled } }");
        assertThat(dryRun()).anyMatch(line -> line.startsWith("Left out: stream 'accounts > OBJ_files'"));
        try (NatsBroker broker = start()) {
            assertThat(problemsOf(broker))
                    .singleElement()
                    .asString()
                    .contains("'accounts > KV_settings'", "account is unknown", "takeover.skip");
            assertThat(deployment.log).noneMatch(line -> line.contains("Delete"));
        }
        replace(
                store.resolveSibling("takeover.skip"),
                "accounts > KV_settings\n'accounts > OBJ_files'\n".getBytes(UTF_8));

        assertThat(problemsOf(start())).isEmpty();
        assertThat(deployment.log).anyMatch(line -> line.contains("Delete '" + orders.getParent() + "' once"));
    }

    @Test
    void shouldNeedOnlyTheCompressedSizeOfACompressedStream() throws Exception {
        disk.capacity(64 << 20);
        BlockBuilder block = new BlockBuilder("S", 1);
        for (int i = 1; i <= 30; i++) {
            block.add(i, "s", "x".repeat(1 << 20));
        }
        replace(givenStream("'compression':'s2'").resolve("msgs/1.blk"), block.bytes());
        disk.capacity(disk.usedBytes() + (25 << 20));

        try (AccountClient client = AccountClient.of(start().port(), "a")) {
            assertThat(client.state("S", "messages")).isEqualTo(30);
        }
    }

    @Test
    void shouldReadABlockThatAnnouncesItsCompressedSizeAsThoseOf211Do() throws Exception {
        BlockBuilder block = new BlockBuilder("S", 1);
        for (int i = 1; i <= 20; i++) {
            block.add(i, "s", "x".repeat(1000));
        }
        replace(givenStream("'compression':'s2'").resolve("msgs/1.blk"), block.compressedAsBy211());

        try (AccountClient client = AccountClient.of(start().port(), "a")) {
            assertThat(client.state("S", "messages")).isEqualTo(20);
        }
        assertThat(deployment.log).noneMatch(line -> line.contains("damaged"));
    }

    private List<String> dryRun() throws IOException {
        List<String> report = new ArrayList<>();
        new DryRun(disk, deployment.options("S"), report::add).run();
        return report;
    }

    private static List<String> problemsOf(NatsBroker broker) {
        return JetStreamProblems.describe(broker.view().jetStream());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 5, 21, 25})
    void shouldLoseAndReportOnlyADamagedMessage(int offset) throws Exception {
        KeptStore kept = given("2.15.1");
        disk.flipBit(store.resolve("accounts/streams/OBJ_files/msgs/1.blk"), offset, 6);

        assertThat(AccountClient.differences(AccountClient.describeAll(start().port()), kept.served()))
                .containsOnlyKeys("OBJ_files", "OBJ_files 1");
        assertThat(deployment.errors()).anyMatch(line -> line.contains("1.blk has") && line.contains("damaged"));
        assertThat(deployment.log)
                .filteredOn(line -> line.contains("Delete"))
                .singleElement()
                .asString()
                .contains("KV_settings'")
                .doesNotContain("OBJ_files", "accounts/streams'");
    }

    @Test
    void shouldTakeAnUnreadableStreamOnceItIsRepaired() throws Exception {
        KeptStore kept = given("2.15.1");
        disk.flipBit(orders.resolve("meta.inf"), 20, 0);
        try (NatsBroker broker = start()) {
            assertThat(AccountClient.describeAll(broker.port()))
                    .containsKey("JOBS")
                    .doesNotContainKey("ORDERS");
            assertThat(JetStreamProblems.describe(broker.view().jetStream()))
                    .singleElement()
                    .asString()
                    .contains("does not match meta.sum");
            assertThat(new Findings(broker.view()).ofSystem())
                    .extracting(Finding::kind)
                    .contains(FindingKind.TAKEOVER_INCOMPLETE);
        }
        disk.flipBit(orders.resolve("meta.inf"), 20, 0);

        NatsBroker repaired = start();
        AccountClient.assertServes(repaired.port(), kept.served());
        assertThat(new Findings(repaired.view()).ofSystem())
                .noneMatch(finding -> finding.kind().topic().equals("servers"));
    }

    @Test
    void shouldShowItsProgressInHealth() throws Exception {
        given("2.15.1");
        List<String> pages = new ArrayList<>();
        AtomicReference<String> address = new AtomicReference<>();
        BrokerOptions options = ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText("http: '127.0.0.1:-1'", deployment.options("S"))
                .options();

        deployment.start(
                "S",
                builder -> builder.disk(disk).options(options).log(Deployment.logTo(line -> {
                    if (line.contains("Starting http monitor on ")) {
                        address.set(line.substring(line.lastIndexOf(' ') + 1));
                    } else if (line.contains("Took over stream 'A > ORDERS'")) {
                        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address.get() + "/healthz"))
                                .build();
                        HttpResponse<String> page = HttpClient.newHttpClient()
                                .sendAsync(request, HttpResponse.BodyHandlers.ofString())
                                .join();
                        pages.add(page.statusCode() + " " + page.body());
                    }
                })));

        assertThat(pages)
                .singleElement()
                .asString()
                .containsPattern("503 .*taking over the store of nats-server: [\\d.]+ MiB of [\\d.]+ MiB converted");
    }

    @Test
    void shouldReportStreamsAndDamageInADryRun() throws Exception {
        given("2.15.1");
        BrokerOptions options = deployment.options("S");
        List<Path> before = disk.files(file -> true);
        List<String> report = new ArrayList<>();

        assertThat(new DryRun(disk, options, report::add).run()).isTrue();
        disk.delete(orders.resolve("msgs/1.blk"));
        assertThat(new DryRun(disk, options, report::add).run()).isFalse();

        assertThat(report)
                .contains("Stream 'accounts > OBJ_files': 2 messages up to sequence 2, 0 consumers")
                .anyMatch(line ->
                        line.startsWith("Damaged: " + orders) && line.endsWith("messages that its index lists"));
        assertThat(disk.files(file -> true)).isSubsetOf(before);
    }

    /** Whatever a file holds, the other streams are read, or the operator is told what to do. */
    @Sweep(10)
    void shouldSurviveCutFilesFlippedBitsAndHugeLengths(long seed) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        KeptStore kept = given(List.of("2.9.10", "2.15.1", "2.10.27-encrypted-later", "2.15.1-killed")
                .get(Math.floorMod(seed, 4)));
        BrokerOptions options = deployment.encrypted(KEYS).options("S");
        disk.capacity(1L << 30);
        for (Map.Entry<String, byte[]> file : kept.files().entrySet()) {
            replace(store.resolve(file.getKey()), damaged(file.getValue(), random));
            List<String> report = new ArrayList<>();
            try {
                new DryRun(disk, options, report::add).run();
                assertThat(report)
                        .as(file.getKey())
                        .filteredOn(line -> line.startsWith("Stream"))
                        .hasSizeGreaterThanOrEqualTo(6);
            } catch (TakeoverException e) {
                assertThat(e).hasMessageContaining(file.getKey() + " cannot be decrypted");
            }
            replace(store.resolve(file.getKey()), file.getValue());
        }
    }

    private static byte[] damaged(byte[] intact, SplittableRandom random) {
        byte[] bytes = Arrays.copyOf(intact, Math.max(1, intact.length));
        int at = random.nextInt(random.nextBoolean() ? bytes.length : Math.min(bytes.length, 32));
        switch (random.nextInt(3)) {
            case 0 -> bytes = Arrays.copyOf(bytes, at);
            case 1 -> bytes[at] ^= (byte) (1 << random.nextInt(8));
            default -> Arrays.fill(bytes, at, Math.min(bytes.length, at + 1 + random.nextInt(9)), (byte) 0xff);
        }
        return bytes;
    }

    private void replace(Path file, byte[] content) throws IOException {
        Folders.make(disk, file.getParent());
        SmallFiles.replaceDurably(disk, file, ".tmp", ByteBuffer.wrap(content));
    }
}
