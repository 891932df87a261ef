package dev.natsbroker.bench.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import dev.natsbroker.bench.spring.Node.Change;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.JetStreamManagement;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.ClusterInfo;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.Replica;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Two senders with an outbox, three or five servers, two receivers with an inbox, and PostgreSQL, each of which is killed under load. Every step waits
 * for progress, so the machine's speed changes only how long it takes.
 */
@Tag("full")
@Tag("applications")
class ExactlyOnceTest {
    /** Catches a hang, and lets several JVMs start side by side on a busy machine. */
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private static final int STEP = 20;
    private static final int PARTITIONS = 12;

    private static final List<String> STREAMS = List.of("CHANGES", "INVOICES");

    private final List<NodeProcess> nodes = new ArrayList<>();
    private final List<AutoCloseable> resources = new ArrayList<>();
    private final HikariDataSource pool = new HikariDataSource();
    private final JdbcTemplate jdbc = new JdbcTemplate(pool);

    @TempDir
    Path folder;

    private Postgres postgres;
    private List<Integer> clientPorts;
    private List<Integer> routePorts;
    private boolean isPartitioned;
    private String servers;
    private String seeds;
    private Connection nats;
    private JetStreamManagement streams;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void shouldGiveEachCommitOneEffectInTheOrderOfItsKey() throws Exception {
        // given
        assumeTrue(Postgres.installed().isPresent(), "PostgreSQL is not installed");
        List<NodeProcess> cluster = startCluster(3, 3);
        startDatabase(8);
        connect();
        createStreams();
        List<NodeProcess> senders = List.of(startService("sender"), startService("sender"));
        List<NodeProcess> receivers = List.of(startService("receiver"), startService("receiver"));
        awaitStarted();

        // when
        for (int i = 0; i < 2; i++) {
            awaitWorkOfAll(senders, receivers);
            killAndRestart(senders.get(i), receivers.get(i), cluster.get(i));
        }
        awaitWorkOfAll(senders, receivers);
        killAndRestart(cluster.get(2));
        awaitWorkOfAll(senders, receivers);
        postgres.kill();
        postgres.start();
        pool.getHikariPoolMXBean().softEvictConnections();
        awaitWorkOfAll(senders, receivers);

        // then
        assertEachEffectOnceAndInOrder();
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void shouldDoTheSameOnPartitionsWhileServersAndInstancesComeAndGo() throws Exception {
        // given
        assumeTrue(Postgres.installed().isPresent(), "PostgreSQL is not installed");
        isPartitioned = true;
        List<NodeProcess> cluster = startCluster(5, 4);
        startDatabase(96);
        connect();
        await("JetStream", () -> streams.getAccountStatistics() != null);
        List<NodeProcess> senders = List.of(startService("sender"));
        List<NodeProcess> receivers = new ArrayList<>(List.of(startService("receiver")));
        awaitStarted();
        awaitWorkOfAll(senders, receivers);

        // when
        receivers.add(startService("receiver"));
        cluster.add(startServer(4));
        awaitStarted();
        moveReplicasUntilNoServerHasTooMany();
        awaitWorkOfAll(senders, receivers);
        killAndRestart(receivers.get(0), cluster.get(0));
        awaitWorkOfAll(senders, receivers);
        senders.get(0).kill();
        senders.get(0).start();
        killAndRestart(cluster.get(4));
        awaitWorkOfAll(senders, receivers);

        // then
        assertEachEffectOnceAndInOrder();
        assertThat(replicasByServer())
                .hasSize(5)
                .allSatisfy((server, held) -> assertThat(isTooMany(held)).isFalse());
    }

    /** Keys are even, so the share of the partitions is that of the data. */
    private static boolean isTooMany(List<String> partitions) {
        return partitions.size() > 0.7 * STREAMS.size() * PARTITIONS;
    }

    /** Each replica that leaves the fullest server goes to the emptiest, under load. */
    private void moveReplicasUntilNoServerHasTooMany() {
        await("an even cluster", () -> {
            Map<String, List<String>> held = replicasByServer();
            Map.Entry<String, List<String>> fullest = Collections.max(
                    held.entrySet(),
                    Comparator.comparing(entry -> entry.getValue().size()));
            if (isTooMany(fullest.getValue()) && hasAllReplicas()) {
                List<String> candidates = new ArrayList<>(fullest.getValue());
                candidates.removeAll(held.getOrDefault("s" + clientPorts.get(4), List.of()));
                byte[] peer = ("{\"peer\":\"" + fullest.getKey() + "\"}").getBytes(StandardCharsets.UTF_8);
                nats.request("$JS.API.STREAM.PEER.REMOVE." + candidates.get(0), peer, LIMIT);
            }
            return held.values().stream().mapToInt(List::size).sum()
                            == 3 * allParts().size()
                    && !isTooMany(fullest.getValue())
                    && hasAllReplicas();
        });
    }

    private Map<String, List<String>> replicasByServer() throws Exception {
        Map<String, List<String>> held = new TreeMap<>();
        for (String stream : allParts()) {
            ClusterInfo cluster = streams.getStreamInfo(stream).getClusterInfo();
            Stream.concat(
                            Stream.of(cluster.getLeader()),
                            cluster.getReplicas().stream().map(Replica::getName))
                    .forEach(server -> held.computeIfAbsent(server, any -> new ArrayList<>())
                            .add(stream));
        }
        return held;
    }

    private void assertEachEffectOnceAndInOrder() {
        setLoad(false);
        await("the last effects", this::isIdle);
        List<Change> committed = rows("sender.changes");
        assertThat(committed).hasSizeGreaterThan(5 * STEP);
        assertThat(rows("receiver.billed")).isEqualTo(committed);
        assertThat(rows("receiver.booked")).isEqualTo(committed);
    }

    @AfterEach
    void stopAll() throws Exception {
        nodes.forEach(NodeProcess::kill);
        pool.close();
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    private List<NodeProcess> startCluster(int size, int started) throws IOException {
        clientPorts = ports(size);
        routePorts = ports(size);
        seeds = Node.urls(routePorts.subList(0, started));
        servers = Node.urls(clientPorts);
        List<NodeProcess> cluster = new ArrayList<>();
        for (int i = 0; i < started; i++) {
            cluster.add(startServer(i));
        }
        return cluster;
    }

    private NodeProcess startServer(int index) throws IOException {
        return start(
                "server",
                folder.resolve("store" + index).toString(),
                clientPorts.get(index).toString(),
                routePorts.get(index).toString(),
                seeds);
    }

    private List<Integer> ports(int count) throws IOException {
        List<Integer> numbers = new ArrayList<>();
        while (numbers.size() < count) {
            ReservedPort port = new ReservedPort();
            resources.add(port);
            numbers.add(port.number());
        }
        return numbers;
    }

    private NodeProcess startService(String role) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(role, servers, postgres.url() + "&currentSchema=" + role));
        if (isPartitioned) {
            STREAMS.forEach(stream -> arguments.addAll(declarationOf(stream)));
        }
        return start(arguments.toArray(String[]::new));
    }

    private static List<String> declarationOf(String stream) {
        return Stream.of(
                        "subjects=" + stream.toLowerCase(Locale.ROOT) + ".{account}",
                        "partitions=" + PARTITIONS,
                        "partition-by=account",
                        "replicas=3",
                        "duplicate-window=100ms")
                .map(each -> "nats.jetstream.streams." + stream + "." + each)
                .toList();
    }

    private List<String> allParts() {
        return STREAMS.stream().flatMap(whole -> partsOf(whole).stream()).toList();
    }

    private List<String> partsOf(String stream) {
        return isPartitioned
                ? IntStream.range(0, PARTITIONS).mapToObj(i -> stream + "-" + i).toList()
                : List.of(stream);
    }

    private NodeProcess start(String... arguments) throws IOException {
        NodeProcess node = new NodeProcess(folder.resolve(arguments[0] + nodes.size() + ".log"), arguments);
        nodes.add(node);
        return node;
    }

    private void startDatabase(int accounts) throws Exception {
        postgres = new Postgres(Postgres.installed().orElseThrow());
        resources.add(postgres);
        postgres.start();
        pool.setJdbcUrl(postgres.url());
        pool.setMaximumPoolSize(1);
        jdbc.execute("CREATE SCHEMA sender; CREATE SCHEMA receiver");
        jdbc.execute("CREATE TABLE sender.accounts AS SELECT id, 0 AS number, FALSE AS open FROM generate_series(0, "
                + (accounts - 1) + ") id");
        for (String table : List.of("sender.changes", "receiver.billed", "receiver.booked")) {
            jdbc.execute("CREATE TABLE " + table + " (id BIGSERIAL, account INT, number INT, pid BIGINT)");
        }
    }

    private void connect() throws IOException {
        Options options = Options.builder()
                .servers(servers.split(","))
                .maxReconnects(-1)
                .reconnectWait(Duration.ofMillis(100))
                .errorListener(new ErrorListener() {})
                .build();
        await("a server", () -> (nats = Nats.connect(options)) != null);
        resources.add(nats);
        streams = nats.jetStreamManagement();
    }

    /** The streams forget ids at once, so that it is left to the inbox to recognize what a relay repeats. */
    private void createStreams() {
        for (String name : STREAMS) {
            StreamConfiguration stream = StreamConfiguration.builder()
                    .name(name)
                    .subjects(name.toLowerCase(Locale.ROOT) + ".*")
                    .replicas(3)
                    .duplicateWindow(Duration.ofMillis(100))
                    .build();
            await("stream " + name, () -> streams.addStream(stream) != null);
        }
    }

    /** The others must go on without them. The load pauses while they start, which would otherwise take most of the test's time. */
    private void killAndRestart(NodeProcess... victims) throws IOException {
        for (NodeProcess victim : victims) {
            victim.kill();
        }
        awaitProgress();
        setLoad(false);
        for (NodeProcess victim : victims) {
            victim.start();
        }
        awaitStarted();
        await("all replicas", this::hasAllReplicas);
    }

    private void awaitStarted() {
        await("the start of all processes", () -> nodes.stream().allMatch(NodeProcess::hasStarted));
    }

    private void setLoad(boolean isOn) {
        jdbc.update("UPDATE sender.accounts SET open = ?", isOn);
    }

    private void awaitWorkOfAll(List<NodeProcess> senders, List<NodeProcess> receivers) {
        setLoad(true);
        senders.forEach(sender -> awaitMore("sender.changes WHERE pid = " + sender.pid(), 1));
        receivers.forEach(receiver -> awaitMore("receiver.billed WHERE pid = " + receiver.pid(), 1));
        awaitProgress();
    }

    private void awaitProgress() {
        awaitMore("receiver.booked", STEP);
    }

    private void awaitMore(String rows, int more) {
        long wanted = count(rows) + more;
        await(wanted + " rows in " + rows, () -> count(rows) >= wanted);
    }

    private boolean hasAllReplicas() throws Exception {
        for (String stream : allParts()) {
            ClusterInfo cluster = streams.getStreamInfo(stream).getClusterInfo();
            if (cluster.getReplicas().stream().filter(Replica::isCurrent).count() < 2) {
                return false;
            }
        }
        return true;
    }

    /** In the order in which messages move, so that none is missed on its way. */
    private boolean isIdle() throws Exception {
        return count("sender.nats_outbox") == 0
                && isDone("CHANGES", "bill")
                && count("receiver.nats_outbox") == 0
                && isDone("INVOICES", "book")
                && count("receiver.booked") >= count("sender.changes");
    }

    private boolean isDone(String stream, String consumer) throws Exception {
        for (String part : partsOf(stream)) {
            ConsumerInfo info = streams.getConsumerInfo(part, consumer);
            if (info.getNumPending() > 0 || info.getNumAckPending() > 0) {
                return false;
            }
        }
        return true;
    }

    private long count(String rows) {
        return jdbc.queryForObject("SELECT COUNT(*) FROM " + rows, Long.class);
    }

    /** Each account's rows in the order in which they were written. */
    private List<Change> rows(String table) {
        return jdbc.query(
                "SELECT account, number FROM " + table + " ORDER BY account, id",
                (row, index) -> new Change(row.getInt(1), row.getInt(2)));
    }

    private void await(String what, Callable<Boolean> condition) {
        try {
            Awaitility.await()
                    .atMost(LIMIT)
                    .pollInterval(Duration.ofMillis(200))
                    .ignoreExceptions()
                    .until(condition);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError("Waited in vain for " + what + ": " + nodes, e);
        }
    }
}
