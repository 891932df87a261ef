package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster outlives the servers that have founded it. */
@Tag("full")
@Seeded
class GoneFoundersTest {
    /** Long enough for a checkpoint, after which a newcomer needs a copy. */
    private static final Duration SETTLING = Duration.ofSeconds(70);

    private final ClusterSimulation cluster = new ClusterSimulation(Seeds.or(1)).found();

    @Test
    void shouldGiveANewServerItsCopy() {
        List<SimulatedServer> initialMembers = List.copyOf(cluster.world.servers.values());
        for (int i = 0; i <= initialMembers.size(); i++) {
            cluster.start("T" + i, new SimulatedDisk(i));
        }
        cluster.world.runFor(SETTLING);
        initialMembers.forEach(SimulatedServer::kill);

        cluster.start("new", new SimulatedDisk(1));
        cluster.world.runFor(Duration.ofSeconds(20));

        assertThat(cluster.world.servers.get("new").figures().metaProblem()).isNull();
    }
}
