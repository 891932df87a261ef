package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The count of missed messages beside a server of 0.4.0, which cannot read it. {@link Ledger} checks it under faults. */
@Tag("full")
@Seeded
class ReplicatedMissesTest {

    private final ClusterSimulation cluster = new ClusterSimulation(Seeds.or(761), List.of(3)).found();
    private final World world = cluster.world;

    private void publish(int count) {
        for (int i = 0; i < count; i++) {
            cluster.client.gather("s", "x", ack -> !ack.json().has("error"));
        }
    }

    private long missed() {
        return cluster.client
                .insist("CONSUMER.INFO.s.c", "", any -> true)
                .path("num_missed")
                .asLong(0);
    }

    private void changeLeader() {
        cluster.endTerms();
        world.runFor(Duration.ofSeconds(10));
    }

    @Test
    void shouldLogTheCountOnlyOnceAllServersCanReadIt() {
        cluster.client.insist("STREAM.CREATE.s", "{'name':'s','num_replicas':3,'max_msgs':1}", any -> true);
        cluster.client.insist("CONSUMER.CREATE.s.c", "{'stream_name':'s','config':{'durable_name':'c'}}", any -> true);
        SimulatedServer replaced = world.servers.get("S3");
        replaced.kill();
        OldServer old = OldServer.start(world, "S3", OldServer.WITHOUT_PRODUCERS);
        world.runFor(Duration.ofSeconds(5));
        publish(3);
        assertThat(missed()).isEqualTo(2);
        changeLeader();
        assertThat(missed()).as("the log has nothing of it").isZero();

        publish(3);
        old.kill();
        cluster.start("S3", replaced.disk.image(false));
        cluster.awaitHealth();
        world.runFor(Duration.ofSeconds(5));
        assertThat(missed()).isEqualTo(3);
        changeLeader();

        assertThat(missed()).isEqualTo(3);
    }
}
