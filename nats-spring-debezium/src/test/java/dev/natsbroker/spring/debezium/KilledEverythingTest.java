package dev.natsbroker.spring.debezium;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.natsbroker.bench.spring.Postgres;
import dev.natsbroker.spring.ReservedPort;
import dev.natsbroker.spring.Wait;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.Subscription;
import io.nats.client.api.DiscardPolicy;
import io.nats.client.api.Replica;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Two instances of a source, three servers and PostgreSQL, each of which is killed under load. The judge is a second replication slot. Every step waits for
 * progress, so the machine's speed changes only how long it takes.
 */
@Tag("full")
@Tag("capture")
class KilledEverythingTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final long SEED = Long.getLong("test.seed", 1);
    private static final int ROWS = 600;
    private static final int COPIED = 1500;
    private static final Pattern DECODED = Pattern.compile(
            "table public\\.\\w+: (\\w+):(?: old-key: id\\[bigint]:(\\d+) new-tuple:)?(?: id\\[bigint]:(\\d+))?(?: n\\[integer]:(\\d+))?");

    private final List<KillableJvm> servers = new ArrayList<>();
    private final List<KillableJvm> instances = new ArrayList<>();
    private final List<AutoCloseable> resources = new ArrayList<>();
    private final AtomicLong lastSequence = new AtomicLong();

    @TempDir
    Path folder;

    private Postgres postgres;
    private JdbcTemplate jdbc;
    private JetStreamManagement streams;
    private String urls;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void shouldStoreEachChangeOnceAndInTheOrderOfItsKey() throws Exception {
        // given
        assumeTrue(Postgres.installed().isPresent(), "PostgreSQL is not installed");
        System.out.println("Seed " + SEED);
        startCluster();
        startDatabase();
        await(
                "the stream",
                () -> streams.addStream(stream().maxMessages(ROWS / 2).build()) != null);
        startInstance();

        // when: in the snapshot, which the stream's limit holds up
        await("half of the snapshot", () -> stored() == ROWS / 2);
        Load load = new Load(postgres.url(), ROWS, SEED, lastSequence::get);
        resources.add(load::stop);
        startInstance();
        await(
                "a delete",
                () -> jdbc.queryForObject("SELECT COUNT(*) FROM accounts WHERE id < " + ROWS / 2, Integer.class)
                        < ROWS / 2);
        instances.get(0).kill();
        await("room", () -> streams.updateStream(stream().build()) != null);
        killAndRestart(servers.get(0), 1);
        instances.get(0).start();
        await(
                "the end of the snapshot",
                () -> !streams.getLastMessage("CDC", "cdc.shop.public.accounts.1")
                        .getHeaders()
                        .get(LogPlace.HEADER)
                        .isEmpty());

        // in a COPY, whose rows share their place in the log
        jdbc.execute("COPY accounts FROM PROGRAM 'seq 1000 " + (999 + COPIED)
                + " | sed s/$/,0/' (FORMAT csv); COPY clicks FROM PROGRAM 'yes 7 | head -200'");
        awaitRow(1000 + COPIED / 10);
        killAndRestart(instances.get(1), 100);

        // among interleaved transactions
        killAndRestart(servers.get(1), 50);
        killAndRestart(servers.get(2), 50);
        postgres.kill();
        postgres.start();
        awaitMore(50);
        instances.forEach(KillableJvm::kill);
        instances.get(0).start();
        awaitMore(50);

        // then
        load.stop();
        jdbc.execute("INSERT INTO accounts VALUES (999, 0)");
        awaitRow(999);
        List<StoredChange> stream = readStream();
        assertThat(stream).filteredOn(change -> change.op().equals("r")).hasSizeGreaterThan(ROWS);
        assertThat(changesByKey(stream)).hasSizeGreaterThan(COPIED).isEqualTo(decodedByKey());
        assertThat(folded(stream)).isEqualTo(accounts());
    }

    /** It forgets message ids before any instance has taken over. */
    private static StreamConfiguration.Builder stream() {
        return StreamConfiguration.builder()
                .name("CDC")
                .subjects("cdc.>")
                .replicas(3)
                .discardPolicy(DiscardPolicy.New)
                .duplicateWindow(Duration.ofSeconds(1));
    }

    private static Map<String, List<String>> changesByKey(List<StoredChange> stream) {
        Map<String, List<String>> changes = new TreeMap<>();
        stream.stream()
                .filter(change -> !change.op().equals("r"))
                .forEach(change -> add(
                        changes,
                        change.key(),
                        change.op() + " " + change.after().path("n").asString("")));
        return changes;
    }

    private Map<String, List<String>> decodedByKey() {
        Map<String, List<String>> changes = new TreeMap<>();
        for (String line : jdbc.queryForList(
                "SELECT data FROM pg_logical_slot_peek_changes('judge', NULL, NULL) WHERE data LIKE 'table %'",
                String.class)) {
            Matcher change = DECODED.matcher(line);
            assertThat(change.matches()).as(line).isTrue();
            String key = Objects.requireNonNullElse(change.group(3), Tokens.NO_KEY);
            if (change.group(2) != null) {
                add(changes, change.group(2), "d ");
                add(changes, key, "c " + change.group(4));
            } else {
                add(
                        changes,
                        key,
                        Map.of("INSERT", "c ", "UPDATE", "u ", "DELETE", "d ").get(change.group(1))
                                + Objects.requireNonNullElse(change.group(4), ""));
            }
        }
        return changes;
    }

    private static void add(Map<String, List<String>> changes, String key, String change) {
        changes.computeIfAbsent(key, any -> new ArrayList<>()).add(change);
    }

    private static Map<String, Integer> folded(List<StoredChange> stream) {
        Map<String, Integer> rows = new TreeMap<>();
        stream.stream()
                .filter(change -> change.table().equals("accounts"))
                .forEach(change -> rows.compute(
                        change.key(),
                        (key, old) -> change.op().equals("d")
                                ? null
                                : change.after().path("n").asInt()));
        return rows;
    }

    private Map<String, Integer> accounts() {
        Map<String, Integer> rows = new TreeMap<>();
        jdbc.query("SELECT id, n FROM accounts", row -> {
            rows.put(row.getString(1), row.getInt(2));
        });
        return rows;
    }

    /** The others must go on without it. */
    private void killAndRestart(KillableJvm victim, int messages) throws IOException {
        await(
                "all replicas",
                () -> streams.getStreamInfo("CDC").getClusterInfo().getReplicas().stream()
                                .filter(Replica::isCurrent)
                                .count()
                        == 2);
        victim.kill();
        awaitMore(messages);
        victim.start();
    }

    /** The limit begins again with each step through the backlog. */
    private void awaitRow(int id) {
        AtomicBoolean isStored = new AtomicBoolean();
        while (!isStored.get()) {
            long step = lastSequence.get() + 200;
            await("row " + id, () -> {
                if (stored() < step) {
                    isStored.set(streams.getLastMessage("CDC", "cdc.shop.public.accounts." + id) != null);
                }
                return true;
            });
        }
    }

    /** With a consumer, since one of thousands of requests could meet an election. */
    private List<StoredChange> readStream() {
        List<StoredChange> all = new ArrayList<>();
        await("all messages", () -> {
            long count = stored();
            all.clear();
            Subscription messages = streams.jetStream()
                    .subscribe(
                            "cdc.>",
                            PushSubscribeOptions.builder().ordered(true).build());
            while (all.size() < count) {
                Message message = messages.nextMessage(Wait.LIMIT);
                all.add(new StoredChange(
                        message.getSubject(), StateStore.JSON.readTree(message.getData()), message.getHeaders()));
            }
            return true;
        });
        return all;
    }

    private void awaitMore(int messages) {
        await("the stream", () -> stored() >= 0);
        long wanted = lastSequence.get() + messages;
        await(wanted + " messages", () -> stored() >= wanted);
    }

    private long stored() throws IOException, JetStreamApiException {
        return lastSequence.accumulateAndGet(
                streams.getStreamInfo("CDC").getStreamState().getLastSequence(), Math::max);
    }

    private void await(String what, Callable<Boolean> condition) {
        System.out.println(LocalTime.now(ZoneOffset.UTC) + " Waiting for " + what);
        try {
            Wait.await()
                    .atMost(LIMIT)
                    .pollInterval(Duration.ofMillis(50))
                    .ignoreExceptions()
                    .until(condition);
        } catch (RuntimeException e) {
            throw new AssertionError("Waited in vain for " + what + instances + servers, e);
        }
    }

    private void startCluster() throws IOException {
        List<Integer> ports = new ArrayList<>();
        while (ports.size() < 6) {
            ReservedPort port = new ReservedPort();
            resources.add(port);
            ports.add(port.number());
        }
        urls = urlsOf(ports.subList(0, 3));
        for (int i = 0; i < 3; i++) {
            servers.add(KillableJvm.server(folder, ports.get(i), ports.get(3 + i), urlsOf(ports.subList(3, 6))));
        }
        Options options = Options.builder()
                .servers(urls.split(","))
                .maxReconnects(-1)
                .reconnectWait(Duration.ofMillis(100))
                .errorListener(new ErrorListener() {})
                .build();
        await("a server", () -> {
            Connection nats = Nats.connect(options);
            resources.add(nats);
            streams = nats.jetStreamManagement();
            return true;
        });
    }

    private static String urlsOf(List<Integer> ports) {
        return ports.stream().map(port -> "nats://127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    private void startDatabase() throws Exception {
        postgres = new Postgres(Postgres.installed().orElseThrow(), "wal_level = logical");
        resources.add(postgres);
        postgres.start();
        jdbc = new JdbcTemplate(new DriverManagerDataSource(postgres.url()));
        jdbc.execute("CREATE TABLE accounts (id BIGINT PRIMARY KEY, n INT); CREATE TABLE clicks (n INT)");
        jdbc.execute("INSERT INTO accounts SELECT generate_series(0, " + (ROWS - 1) + "), 0");
        jdbc.execute("SELECT pg_create_logical_replication_slot('judge', 'test_decoding')");
    }

    private void startInstance() throws IOException {
        List<String> properties =
                new ArrayList<>(List.of("nats.servers=" + urls, "nats.lock.lease=3s", "nats.reconnect.delay=100ms"));
        properties.addAll(Instance.reading(postgres, "postgres", "shop"));
        properties.addAll(Instance.ofSource("shop", "properties.max.batch.size=100"));
        instances.add(KillableJvm.application(folder.resolve("instance" + instances.size() + ".log"), properties));
    }

    @AfterEach
    void stopAll() throws Exception {
        instances.forEach(KillableJvm::kill);
        servers.forEach(KillableJvm::kill);
        Collections.reverse(resources);
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }
}
