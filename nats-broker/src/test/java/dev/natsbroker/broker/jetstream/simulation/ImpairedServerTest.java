package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.jetstream.meta.Catalog;
import dev.natsbroker.broker.jetstream.meta.RebalanceDecisions;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server with bad vital signs is given nothing to lead while there are better ones. */
@Tag("full")
@Seeded
class ImpairedServerTest {
    private final SpreadStreams streams = new SpreadStreams(Seeds.or(1), 3, 6);
    private final World world = streams.world;

    @BeforeEach
    void restartWithAWrongClock() {
        streams.awaitEvenLeaders();
        world.clockErrorAtStart = Duration.ofHours(1);
        streams.restart("S1");
        world.runFor(Duration.ofSeconds(5));
    }

    @Test
    void shouldGetItsLeadersBackOnlyWhenItIsWell() {
        world.runFor(Duration.ofSeconds(90));
        assertThat(streams.ledBy("S1")).isZero();

        world.servers.get("S1").clockError = Duration.ZERO;

        streams.awaitEvenLeaders();
    }

    @Test
    void shouldNotSucceedALeaderThatStepsDown() {
        streams.names.forEach(name -> streams.client.insist("STREAM.LEADER.STEPDOWN." + name, "", any -> true));

        assertThat(streams.ledBy("S1")).isZero();
    }

    @Test
    void shouldSucceedAServerThatStopsOnlyIfNoOtherCan() {
        world.servers.get("S2").order(ClusterNode::leave);
        world.runFor(Duration.ofSeconds(5));
        assertThat(streams.ledBy("S3")).isEqualTo(6);

        world.servers.get("S3").order(ClusterNode::leave);
        world.runFor(Duration.ofSeconds(5));
        assertThat(streams.ledBy("S1")).isEqualTo(6);
    }

    @Test
    void shouldGetNoNewStream() {
        for (int i = 0; i < 3; i++) {
            streams.client.insist("STREAM.CREATE.n" + i, "{'name':'n" + i + "'}", any -> true);
        }

        assertThat(streams.ledBy("S1")).isZero();
    }

    @Test
    void shouldBeTheHomeOfNoNewStream() {
        for (int i = 0; i < 6; i++) {
            streams.client.insist("STREAM.CREATE.n" + i, "{'name':'n" + i + "','num_replicas':3}", any -> true);
        }

        Catalog catalog = streams.read(member -> member.meta().catalog());
        assertThat(catalog.streams())
                .filteredOn(stream -> stream.config().name().startsWith("n"))
                .extracting(stream ->
                        catalog.groups().get(stream.assignment().group()).home())
                .containsOnly("S2", "S3");
        assertThat(catalog.groups()).hasSize(3);
    }

    @Test
    void shouldPreventARebalance() {
        assertThatThrownBy(() -> streams.read(member -> new RebalanceDecisions(member.meta()).plan()))
                .hasMessageContaining("server 'S1' has a slow or failing disk, or a wrong clock");
    }
}
