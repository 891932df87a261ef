package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.takeover.KeptStore;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** The member that has the files of a nats-server loses power in each state of its takeover. */
@Tag("full")
@Seeded
class InterruptedTakeoverTest {
    private static final String CONFIGURATION = """
            server_name: S1
            jetstream: enabled
            cluster { name: C, port: 6222 }
            accounts { A { jetstream: enabled }, SYS {} }
            system_account: SYS""";

    static List<String> states() throws ClassNotFoundException {
        return PowerCut.statesOf("cluster.ClusterTakeover$Step");
    }

    @ParameterizedTest
    @MethodSource("states")
    void shouldServeAllStreamsAfterTheRestart(String state) throws IOException {
        // given
        ClusterSimulation cluster = new ClusterSimulation(Seeds.or(1), List.of(3));
        KeptStore kept = KeptStore.named("2.15.1");
        kept.files().keySet().removeIf(file -> !file.startsWith("A/"));
        SimulatedDisk disk = new SimulatedDisk(1);
        kept.writeTo(disk, SimulatedServer.STORE.resolve("jetstream"));
        cluster.world.takingOver.put(
                "S1",
                ConfigLoader.ofProcess(MappingCheck.NONE)
                        .loadText(CONFIGURATION, BrokerOptions.defaults())
                        .options());
        cluster.start("S1", disk);
        cluster.start("S2", new SimulatedDisk(2));
        cluster.start("S3", new SimulatedDisk(3));

        // when
        new PowerCut(cluster, "takeover", state).restart();
        cluster.awaitHealth();

        // then
        for (String stream : List.of("EMPTY", "EVENTS", "JOBS", "LOG", "ORDERS")) {
            JsonNode info = cluster.client.insist("STREAM.INFO." + stream, "", any -> true);
            assertThat(info.at("/state/messages").asLong()).as(stream).isEqualTo(kept.messagesOf(stream));
        }
        cluster.assertSettles();
    }
}
