package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
        List<SimulatedServer> before = List.copyOf(world.servers.values());
        before.forEach(SimulatedServer::kill);
        for (SimulatedServer server : before) {
            SimulatedDisk disk = server.disk.image(false);
            Folders.remove(disk, SimulatedServer.STORE.resolve("jetstream/cluster"));
            cluster.start(server.name, disk);
        }

        SimulatedServer follower = awaitAdoptingFollower(world);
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

    private static SimulatedServer awaitAdoptingFollower(World world) {

        for (int i = 0; i < 10_000; i++) {
            for (SimulatedServer server : world.servers.values()) {
                if (server.ask(node -> CompletableFuture.completedFuture(isAdoptingFollower(node, server.name)))) {
                    return server;
                }
            }
            world.runFor(Duration.ofMillis(5));
        }
        throw new AssertionError("No follower adopts streams: " + world.story);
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
