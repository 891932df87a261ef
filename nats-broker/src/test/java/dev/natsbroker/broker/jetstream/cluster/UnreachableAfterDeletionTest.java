package dev.natsbroker.broker.jetstream.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.jetstream.consumer.Consumer;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import dev.natsbroker.broker.jetstream.store.memory.MemoryStreamStore;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.monitoring.MonitoredBroker;
import dev.natsbroker.broker.monitoring.WireClient;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ManualClock;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.Deflater;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What was deleted or closed must become garbage, whoever has referred to it. */
@Tag("full")
class UnreachableAfterDeletionTest {
    private static final List<String> WATCHED = java.util.stream.Stream.of(
                    Stream.class,
                    Consumer.class,
                    StoreContext.class,
                    StreamKey.class,
                    Deflater.class,
                    MemoryStreamStore.class,
                    ClientConnection.class,
                    Account.class)
            .map(Class::getName)
            .toList();

    /** Long enough to be compressed. */
    private static final String JOB = "job".repeat(100);

    private static final String KEPT = "A { jetstream: enabled, users: [{user: a, password: a}] }";
    private static final String PASSING = """
            B { jetstream: enabled, users: [{user: b, password: b}], exports: [{service: help}] }
            C { imports: [{service: {account: B, subject: help}}] }
            """;

    @TempDir
    private Path folder;

    @Test
    void shouldReleaseStreamsConsumersConnectionsAndAccountsOfAServer() throws JMException {
        try (MonitoredBroker server = MonitoredBroker.startWithJetStream(
                folder, options -> withAccounts(options.build(), KEPT).toBuilder())) {
            BrokerOptions plain = server.view().options();
            Map<String, Long> before = liveObjects();
            server.broker().reload(withAccounts(plain, KEPT + '\n' + PASSING));

            visit(server, "a", "file");
            visit(server, "a", "memory");
            visit(server, "b", "file");
            server.broker().reload(plain);

            ManualClock clock = server.clock();
            awaitNoMoreThan(before, () -> clock.advance(Duration.ofSeconds(5)));
        }
    }

    private static BrokerOptions withAccounts(BrokerOptions options, String accounts) {
        return ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText("accounts { " + accounts + " }", options)
                .options();
    }

    private static void visit(MonitoredBroker server, String user, String storage) {
        try (WireClient client = server.connect(",\"user\":\"%1$s\",\"pass\":\"%1$s\"".formatted(user))) {
            String name = user + storage;
            client.send("SUB news." + name + " 1\r\nPUB news." + name + " 0\r\n\r\n");
            api(
                    client,
                    "STREAM.CREATE." + name,
                    "{'name':'%s','storage':'%s','compression':'s2'}".formatted(name, storage));
            api(
                    client,
                    "CONSUMER.CREATE." + name + ".C",
                    "{'stream_name':'%s','config':{'durable_name':'C','ack_policy':'explicit'}}".formatted(name));
            client.request(name, JOB);
            assertThat(client.request("$JS.API.CONSUMER.MSG.NEXT." + name + ".C", "1"))
                    .isEqualTo(JOB);
            api(client, "STREAM.DELETE." + name, "");
        }
    }

    private static void api(WireClient client, String request, String body) {
        assertThat(client.request("$JS.API." + request, body.replace('\'', '"')))
                .doesNotContain("err_code");
    }

    @Test
    void shouldReleaseStreamsConsumersAndConnectionsOfACluster() throws Exception {
        try (ReplicatedCluster cluster = ReplicatedCluster.withShortElections(folder, 3)) {
            Map<String, Long> before = liveObjects();

            visit(cluster.connect("S1"), "alone", 1, "");
            visit(cluster.connect("S2"), "files", 3, "");
            visit(cluster.connect("S3"), "memory", 3, "'storage':'memory'");

            awaitNoMoreThan(before, () -> {});
        }
    }

    private static void visit(ClusterClient client, String stream, int replicas, String more)
            throws InterruptedException {
        client.create(stream, replicas, more);
        client.consumer(stream, "C");
        client.publish(stream, 1, 3);
        client.consumeUpTo(stream, "C", 3);
        client.ok("STREAM.DELETE." + stream, "");
        client.connection().close();
    }

    private static void awaitNoMoreThan(Map<String, Long> before, Runnable passTime) {
        Await.success(() -> "no more objects than " + before, () -> {
            passTime.run();
            Map<String, Long> now = liveObjects();
            now.entrySet().removeIf(each -> each.getValue() <= before.getOrDefault(each.getKey(), 0L));
            if (!now.isEmpty()) {
                throw new IllegalStateException("Still reachable: " + now);
            }
            return true;
        });
    }

    /** The instances of the watched classes that a full collection leaves. */
    private static Map<String, Long> liveObjects() throws JMException {
        Object histogram = ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "gcClassHistogram",
                        new Object[] {new String[0]},
                        new String[] {String[].class.getName()});
        Map<String, Long> counts = new TreeMap<>();
        histogram
                .toString()
                .lines()
                .map(line -> line.strip().split(" +"))
                .filter(columns -> columns.length > 3 && WATCHED.contains(columns[3]))
                .forEach(columns -> counts.put(columns[3], Long.valueOf(columns[1])));
        assertThat(counts).as("the histogram").containsKey(Account.class.getName());
        return counts;
    }
}
