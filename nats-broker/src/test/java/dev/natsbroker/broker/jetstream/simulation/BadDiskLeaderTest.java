package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import dev.natsbroker.broker.vitals.BadDisks;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader whose disk is slow or fails hands over, if that helps. */
@Tag("full")
@Seeded
class BadDiskLeaderTest {
    private final SpreadStreams streams = new SpreadStreams(Seeds.or(1), 3, 3);
    private final World world = streams.world;

    @BeforeEach
    void spreadLeaders() {
        streams.awaitEvenLeaders();
    }

    @Test
    void shouldLeaveASlowDisk() {
        BadDisks.hangOneSync(world.servers.get("S1").diskVitals());

        world.runFor(Duration.ofSeconds(25));

        assertThat(streams.ledBy("S1")).isZero();
        assertThat(streams.metaLeader().name).isNotEqualTo("S1");
    }

    @Test
    void shouldLeaveAFailingDiskBeforeAPublishFails() {
        BadDisks.failProbes(world.servers.get("S1").diskVitals());

        world.runFor(Duration.ofSeconds(5));

        assertThat(streams.ledBy("S1")).isZero();
    }

    @Test
    void shouldStayWhenAllDisksBecomeSlow() {
        long changes = streams.leaderChanges();

        for (SimulatedServer server : world.servers.values()) {
            BadDisks.hangOneSync(server.diskVitals());
            world.runFor(Duration.ofSeconds(5));
        }
        world.runFor(Duration.ofSeconds(30));

        assertThat(streams.leaderChanges()).isEqualTo(changes);
    }

    @Test
    void shouldLeaveAFailingDiskEvenForSlowOnes() {
        world.servers.values().forEach(server -> BadDisks.hangOneSync(server.diskVitals()));
        world.runFor(Duration.ofSeconds(2));
        BadDisks.failProbes(world.servers.get("S1").diskVitals());

        world.runFor(Duration.ofSeconds(20));

        assertThat(streams.ledBy("S1")).isZero();
    }
}
