package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Streams that a server had before its cluster was founded. */
@Seeded
class AdoptionTest {

    private static final int STREAMS = 30;

    /** The catalog is late, so that the server asks its streams for their definitions again. Their entries arrive before they have answered. */
    @Test
    void shouldNotTakeItsOwnEntryForAnotherStream() throws IOException {
        ClusterSimulation cluster = new ClusterSimulation(Seeds.or(1), List.of(3));
        World world = cluster.world;
        world.clockErrorAtStart = Duration.ZERO; // a server with a wrong clock would get no streams
        cluster.found();
        for (int i = 0; i < STREAMS; i++) {
            cluster.client.insist("STREAM.CREATE.s" + i, "{'name':'s" + i + "'}", any -> true);
        }
        world.runFor(Duration.ofSeconds(1));

        SimulatedServer follower = restartUntilAFollowerAdopts(cluster);
        follower.isLagging = true;
        world.runFor(Duration.ofSeconds(1));
        follower.streamThread.busyDuring(() -> {
            world.runFor(Duration.ofSeconds(3));
            follower.isLagging = false;
            world.runFor(Duration.ofSeconds(1));
        });

        cluster.client.insist("STREAM.LIST", "", list -> list.path("streams").size() == STREAMS);
        cluster.awaitHealth();
        assertThat(world.story).noneMatch(line -> line.contains("is not served"));
    }

    /** Now and then both followers get all their entries at once. */
    private static SimulatedServer restartUntilAFollowerAdopts(ClusterSimulation cluster) throws IOException {
        World world = cluster.world;
        for (int attempt = 0; attempt < 5; attempt++) {
            List<SimulatedServer> before = List.copyOf(world.servers.values());
            before.forEach(SimulatedServer::kill);
            for (SimulatedServer server : before) {
                SimulatedDisk disk = server.disk.image(false);
                Folders.remove(disk, SimulatedServer.STORE.resolve("jetstream/cluster"));
                cluster.start(server.name, disk);
            }
            Optional<SimulatedServer> follower = awaitAdoptingFollower(world);
            if (follower.isPresent()) {
                return follower.get();
            }
        }
        throw new AssertionError("No follower adopts streams: " + world.story);
    }

    private static Optional<SimulatedServer> awaitAdoptingFollower(World world) {
        Map<SimulatedServer, ClusterNode> nodes = new LinkedHashMap<>();
        world.servers.values().forEach(server -> nodes.put(server, server.ask(CompletableFuture::completedFuture)));
        Supplier<Optional<SimulatedServer>> adopting = () -> nodes.keySet().stream()
                .filter(server -> isAdoptingFollower(nodes.get(server), server.name))
                .findFirst();
        world.runUntil(Duration.ofMinutes(1), () -> adopting.get().isPresent()); // that lasts a few milliseconds
        return adopting.get();
    }

    /** Whether it has seen some of its streams in the catalog, and waits for the others. */
    private static boolean isAdoptingFollower(ClusterNode node, String server) {
        if (node.member() == null || node.member().meta().group().isLeader()) {
            return false;
        }
        long adopted = node.member().meta().catalog().streams().stream()
                .filter(stream -> stream.assignment().servers().contains(server))
                .count();
        return adopted > 0 && adopted < STREAMS / 3;
    }
}
