package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A request that names no cluster may come from any server of release 0.10. */
@Tag("full")
@Seeded
class UnknownClientClusterTest {
    private final ClusterSimulation cluster = new ClusterSimulation(Seeds.or(1), List.of(3));

    private void startOldServerIn(String name) {
        cluster.found();
        OldServer.start(
                cluster.world,
                "old",
                OldServer.RELEASE_2.replace("\"C\"", '"' + name + '"').replace("[]}", "[]},\"release\":10"));
        cluster.world.runFor(Duration.ofSeconds(2));
    }

    private int codeOfCreation(String stream, String fields, String... headers) {
        List<SimulatedClient.Heard> answers = new ArrayList<>();
        cluster.client.ask(
                "$JS.API.STREAM.CREATE." + stream,
                List.of(headers),
                "{'name':'" + stream + "'" + fields + "}",
                answers::add);
        assertThat(cluster.world.runUntil(Duration.ofSeconds(10), () -> !answers.isEmpty()))
                .isTrue();
        return answers.getFirst().json().at("/error/err_code").asInt(0);
    }

    @Test
    void shouldRefuseToGuessTheClusterBesideAnOldServerOfAnotherOne() {
        startOldServerIn("D");

        assertThat(codeOfCreation("unknown", "")).isEqualTo(10008);
        assertThat(codeOfCreation("placed", ",'placement':{'cluster':'C'}")).isZero();
        assertThat(codeOfCreation("carried", "", "Broker-Client-Cluster: C")).isZero();
        assertThat(codeOfCreation("carried", "")).as("a stream that exists").isZero();
    }

    @Test
    void shouldCreateStreamsBesideAnOldServerOfTheSameCluster() {
        startOldServerIn("C");

        assertThat(codeOfCreation("s", "")).isZero();
    }
}
