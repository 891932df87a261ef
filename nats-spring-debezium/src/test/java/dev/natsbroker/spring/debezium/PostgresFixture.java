package dev.natsbroker.spring.debezium;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.natsbroker.bench.spring.Postgres;
import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.Wait;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.health.contributor.Status;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A PostgreSQL and a broker for the tests of a class. Each test has a database, a source and a stream of its own, all with one name. */
abstract class PostgresFixture {
    @RegisterExtension
    static final BrokerFixture BROKER = new BrokerFixture();

    /** The URL of another server with JetStream, such as nats-server, to ask in place of the broker. */
    private static final String OTHER_SERVER = System.getProperty("natsbroker.test.server");

    /** The folder with the programs of another PostgreSQL than the installed one. */
    private static final String OTHER_POSTGRES = System.getProperty("natsbroker.test.postgres");

    private static final AtomicInteger TESTS = new AtomicInteger();

    static Postgres postgres;

    final String name = "t" + TESTS.incrementAndGet();
    private final List<Instance> instances = new ArrayList<>();

    JdbcTemplate jdbc;
    Connection nats;
    JetStreamManagement streams;

    @BeforeAll
    static void startPostgres() throws Exception {
        Optional<Path> program =
                OTHER_POSTGRES == null ? Postgres.installed() : Optional.of(Path.of(OTHER_POSTGRES, "postgres"));
        assumeTrue(program.isPresent(), "PostgreSQL is not installed");
        postgres =
                new Postgres(program.orElseThrow(), "wal_level = logical", "max_replication_slots = 50", "fsync = off");
        postgres.start();
    }

    @AfterAll
    static void stopPostgres() throws IOException {
        if (postgres != null) {
            postgres.close();
        }
    }

    @BeforeEach
    void createDatabase() throws Exception {
        database("postgres").execute("CREATE DATABASE " + name);
        jdbc = database(name);
        jdbc.execute("CREATE TABLE orders (id INT PRIMARY KEY, note TEXT)");
        nats = Nats.connect(
                Options.builder().server(url()).connectionTimeout(Wait.LIMIT).build());
        streams = nats.jetStreamManagement();
    }

    @AfterEach
    void stopInstances() throws InterruptedException {
        instances.forEach(Instance::close);
        nats.close();
    }

    private static String url() {
        return OTHER_SERVER == null ? BROKER.url() : OTHER_SERVER;
    }

    static JdbcTemplate database(String database) {
        return new JdbcTemplate(
                new DriverManagerDataSource(postgres.url().replace("/postgres?", "/" + database + "?")));
    }

    /** A stream that forgets message ids at once, so that they can hide no repeat. */
    StreamConfiguration.Builder stream() {
        return StreamConfiguration.builder()
                .name(name)
                .subjects("cdc." + name + ".>")
                .duplicateWindow(Duration.ofMillis(100));
    }

    /** @param properties further ones of the source */
    Instance start(String... properties) {
        return start(Instance.ofSource(name, properties));
    }

    Instance start(List<String> properties, Class<?>... beans) {
        List<String> all = new ArrayList<>(List.of("nats.servers=" + url()));
        all.addAll(Wait.PROPERTIES);
        all.addAll(Instance.reading(postgres, name, name));
        all.addAll(properties);
        Instance instance = new Instance(all, beans);
        instances.add(instance);
        return instance;
    }

    /** Starts an instance, and waits for the end of the first snapshot. */
    Instance startAndCatchUp(String... properties) {
        Instance instance = start(properties);
        awaitCaughtUp();
        return instance;
    }

    /** Waits until the slot has passed all that is committed. */
    void awaitCaughtUp() {
        String end = jdbc.queryForObject("SELECT pg_current_wal_lsn()::text", String.class);
        await().until(() -> state() != null && !state().position().offsets().isEmpty());
        await().pollInterval(Duration.ofMillis(100))
                .until(() -> jdbc.queryForObject(
                        "SELECT confirmed_flush_lsn >= ?::pg_lsn FROM pg_replication_slots WHERE slot_name = ?",
                        Boolean.class,
                        end,
                        "nats_" + name));
    }

    void awaitDown(Instance instance, String... parts) {
        await().untilAsserted(() -> {
            assertThat(instance.health().getStatus()).isEqualTo(Status.DOWN);
            assertThat(String.valueOf(instance.details().get("problem"))).contains(parts);
        });
    }

    void awaitUp(Instance instance) {
        await().untilAsserted(() -> assertThat(instance.health().getStatus())
                .as("%s", instance.details())
                .isEqualTo(Status.UP));
    }

    /** Waits until all that is committed is stored, and a look that began since then shows no resync. */
    void awaitResyncs(Instance instance) {
        awaitCaughtUp();
        Instant since = Instant.now();
        await().until(
                        instance::details,
                        details -> details.get("checked") instanceof String time
                                && Instant.parse(time).isAfter(since)
                                && !details.containsKey("resyncing")
                                && !details.containsKey("comparing"));
    }

    void awaitInStep(Instance instance) {
        awaitResyncs(instance);
        if (!instance.health().getStatus().equals(Status.UP)) {
            awaitUp(instance);
            awaitResyncs(instance); // the end of a problem can start one
        }
    }

    void dropSlot() {
        await().ignoreExceptions()
                .untilAsserted(() -> jdbc.execute("SELECT pg_drop_replication_slot('nats_" + name + "')"));
    }

    List<StoredChange> stored() throws IOException, JetStreamApiException {
        return StoredChange.allIn(streams, name);
    }

    List<String> briefs() throws IOException, JetStreamApiException {
        return stored().stream().map(StoredChange::brief).toList();
    }

    @Nullable
    SourceState state() throws IOException, JetStreamApiException {
        if (!streams.getStreamNames().contains("KV_" + StateStore.BUCKET)) {
            return null;
        }
        var entry = nats.keyValue(StateStore.BUCKET).get(name);
        return entry == null ? null : StateStore.JSON.readValue(entry.getValue(), SourceState.class);
    }

    void save(SourceState state) throws IOException, JetStreamApiException {
        nats.keyValue(StateStore.BUCKET).put(name, StateStore.JSON.writeValueAsBytes(state));
    }
}
