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
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Two senders with an outbox, three servers, two receivers with an inbox, and PostgreSQL, each of which is killed under load. Every step waits
 * for progress, so the machine's speed changes only how long it takes.
 */
@Tag("full")
class ExactlyOnceTest {
    static final int ACCOUNTS = 8;

    /** Catches a hang, and lets several JVMs start side by side on a busy machine. */
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private static final int STEP = 20;
    private static final List<String> STREAMS = List.of("CHANGES", "INVOICES");

    private final List<NodeProcess> nodes = new ArrayList<>();
    private final List<AutoCloseable> resources = new ArrayList<>();
    private final HikariDataSource pool = new HikariDataSource();
    private final JdbcTemplate jdbc = new JdbcTemplate(pool);

    @TempDir
    Path folder;

    private Postgres postgres;
    private String servers;
    private Connection nats;
    private JetStreamManagement streams;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void shouldGiveEachCommitOneEffectInTheOrderOfItsKey() throws Exception {
        // given
        assumeTrue(Postgres.installed().isPresent(), "PostgreSQL is not installed");
        List<NodeProcess> cluster = startCluster();
        startDatabase();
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
        setLoad(false);
        await("the last effects", this::isIdle);

        // then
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

    private List<NodeProcess> startCluster() throws IOException {
        List<Integer> clientPorts = List.of(port(), port(), port());
        List<Integer> routePorts = List.of(port(), port(), port());
        servers = Node.urls(clientPorts);
        List<NodeProcess> cluster = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            cluster.add(start(
                    "server",
                    folder.resolve("store" + i).toString(),
                    clientPorts.get(i).toString(),
                    routePorts.get(i).toString(),
                    Node.urls(routePorts)));
        }
        return cluster;
    }

    private int port() throws IOException {
        ReservedPort port = new ReservedPort();
        resources.add(port);
        return port.number();
    }

    private NodeProcess startService(String role) throws IOException {
        return start(role, servers, postgres.url() + "&currentSchema=" + role);
    }

    private NodeProcess start(String... arguments) throws IOException {
        NodeProcess node = new NodeProcess(folder.resolve(arguments[0] + nodes.size() + ".log"), arguments);
        nodes.add(node);
        return node;
    }

    private void startDatabase() throws Exception {
        postgres = new Postgres(Postgres.installed().orElseThrow());
        resources.add(postgres);
        postgres.start();
        pool.setJdbcUrl(postgres.url());
        pool.setMaximumPoolSize(1);
        jdbc.execute("CREATE SCHEMA sender; CREATE SCHEMA receiver");
        jdbc.execute("CREATE TABLE sender.accounts AS SELECT id, 0 AS number, FALSE AS open FROM generate_series(0, "
                + (ACCOUNTS - 1) + ") id");
        for (String table : List.of("sender.changes", "receiver.billed", "receiver.booked")) {
            jdbc.execute("CREATE TABLE " + table + " (id BIGSERIAL, account INT, number INT, pid BIGINT)");
        }
    }

    /** The streams forget ids at once, so that it is left to the inbox to recognize what a relay repeats. */
    private void createStreams() throws Exception {
        Options options = Options.builder()
                .servers(servers.split(","))
                .maxReconnects(-1)
                .reconnectWait(Duration.ofMillis(100))
                .errorListener(new ErrorListener() {})
                .build();
        await("a server", () -> (nats = Nats.connect(options)) != null);
        resources.add(nats);
        streams = nats.jetStreamManagement();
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
        for (String stream : STREAMS) {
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
                && isDone(streams.getConsumerInfo("CHANGES", "bill"))
                && count("receiver.nats_outbox") == 0
                && isDone(streams.getConsumerInfo("INVOICES", "book"))
                && count("receiver.booked") >= count("sender.changes");
    }

    private static boolean isDone(ConsumerInfo consumer) {
        return consumer.getNumPending() == 0 && consumer.getNumAckPending() == 0;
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
