package dev.natsbroker.broker.retention;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Creates and ends each sort of thing on two clusters, with reloads and account pushes in between. {@code -Dtest.count} sets how many in a round. */
@Tag("full")
class NothingLeftBehindTest {
    private static final int COUNT = Integer.getInteger("test.count", 12);

    /** Those of which no instance may stay. */
    private static final Set<String> MAIN_CLASSES = Set.of(
            "account.Account",
            "auth.Authentication",
            "auth.ConfiguredUser",
            "auth.ConnectionAdmission",
            "cluster.PeerConnection",
            "cluster.gateway.GatewayLink",
            "cluster.gateway.RemoteCluster",
            "cluster.leaf.LeafLink",
            "cluster.route.ClusterPeer",
            "cluster.route.RouteDialer",
            "cluster.route.RouteLink",
            "connection.ClientConnection",
            "jetstream.consumer.Consumer",
            "jetstream.engine.JetStreamAccount",
            "jetstream.engine.StreamReplica",
            "jetstream.store.ConsumerState",
            "jetstream.store.file.FileStreamStore",
            "jetstream.store.memory.MemoryStreamStore",
            "jetstream.stream.Stream",
            "jetstream.stream.origin.OriginLink",
            "jwt.TrustedAccount",
            "mqtt.session.MqttSession",
            "mqtt.session.SessionLease",
            "routing.ServiceImport",
            "transport.TlsSetup");

    /** The histories and caches that have a limit of their own, which the manual states. */
    private static final Set<String> HISTORIES = Set.of(
            "CauseCounts.tallies",
            "Clients.closed",
            "FindingHistory.seen",
            "Growth.samples",
            "LeafNodes.closed",
            "LinkLosses.disconnected",
            "LinkLosses.links",
            "LogIndex.members",
            "LogIndex.terms",
            "Manifest.folders",
            "MatchCache.table",
            "Timers.queue");

    /** What these, the logs of Raft and the JDK's cache of certificates may take for each name. */
    private static final long HISTORY_BYTES = 64 << 10;

    /** The compiler, and buffers that grow to their largest use. */
    private static final long NOISE_BYTES = 8 << 20;

    /** The subscriptions that a server makes at their first use. */
    private static final long BUDGET_NOISE_BYTES = 64 << 10;

    private List<Fleet> fleets = List.of();

    @Test
    void shouldKeepNothingOfWhatHasEnded(@TempDir Path folder) throws IOException, ClassNotFoundException {
        for (String name : MAIN_CLASSES) {
            Class.forName("dev.natsbroker.broker." + name); // a renamed class would never be counted
        }
        try (ConfiguredTenants configured = new ConfiguredTenants(Files.createDirectory(folder.resolve("configured")));
                SignedTenants signed = new SignedTenants(folder.resolve("signed"))) {
            fleets = List.of(configured.fleet(), signed.fleet());
            fleets.forEach(Fleet::reload); // a server keeps its first configuration beside the current one
            LiveHeap atFirst = LiveHeap.measure();

            visit(configured, signed, "a");
            Map<String, Long> tables = whileTimePasses("a count of the tables", this::tableSizes);
            LiveHeap afterOne = LiveHeap.measure();
            long budgeted = budgeted();
            visit(configured, signed, "b");

            LiveHeap afterTwo = awaitMainClassesOf(atFirst);
            awaitTablesOf(tables);
            assertThat(afterTwo.bytes() - afterOne.bytes()).isLessThan(NOISE_BYTES + COUNT * HISTORY_BYTES);
            assertThat(budgeted() - budgeted).isLessThan(BUDGET_NOISE_BYTES);
        }
    }

    private static void visit(ConfiguredTenants configured, SignedTenants signed, String round) throws IOException {
        List<String> names =
                IntStream.range(0, COUNT).mapToObj(number -> round + number).toList();
        CompletableFuture<Void> beside =
                CompletableFuture.runAsync(() -> signed.visit(names), task -> new Thread(task).start());
        try {
            configured.visit(names);
        } finally {
            beside.join();
        }
    }

    private LiveHeap awaitMainClassesOf(LiveHeap before) {
        return whileTimePasses("no more instances of the main classes than at first", () -> {
            LiveHeap now = LiveHeap.measure();
            requireNone(
                    now.growthSince(before, name -> MAIN_CLASSES.contains(name.replace("dev.natsbroker.broker.", ""))));
            return now;
        });
    }

    private void awaitTablesOf(Map<String, Long> before) {
        whileTimePasses("no table has an entry for each name", () -> {
            Map<String, Long> growth = new TreeMap<>(tableSizes());
            growth.replaceAll((field, size) -> size - before.getOrDefault(field, 0L));
            growth.values().removeIf(more -> more < COUNT);
            requireNone(growth);
            return true;
        });
    }

    private Map<String, Long> tableSizes() throws IllegalAccessException {
        List<NatsBroker> servers =
                fleets.stream().flatMap(fleet -> fleet.servers().stream()).toList();
        Map<String, Long> sizes = TableSizes.of(servers, HISTORIES);
        assertThat(sizes).containsKeys("Route.accounts", "Catalog.accounts", "MqttServer.accounts");
        return sizes;
    }

    private long budgeted() {
        return fleets.stream().mapToLong(Fleet::budgeted).sum();
    }

    /** This takes some real time too: a cluster keeps API requests for seconds of a clock that tests cannot move. */
    private <T> T whileTimePasses(String what, Callable<T> check) {
        return Await.success(() -> what, () -> {
            fleets.forEach(fleet -> fleet.pass(Duration.ofSeconds(5)));
            return check.call();
        });
    }

    private static void requireNone(Map<String, Long> growth) {
        if (!growth.isEmpty()) {
            throw new IllegalStateException("More than before: " + growth);
        }
    }
}
