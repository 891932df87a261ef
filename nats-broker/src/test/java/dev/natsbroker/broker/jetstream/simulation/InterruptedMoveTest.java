package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Something happens to a stream with one replica at each moment of its move. */
@Tag("full")
@Seeded
class InterruptedMoveTest {

    private final ClusterSimulation cluster = new ClusterSimulation(Seeds.or(2), List.of(3)).found();
    private final SimulatedClient client = cluster.client;

    static IntStream moments() {
        return IntStream.iterate(0, millis -> millis < 200, millis -> millis + 10);
    }

    /** Returns the stream's server. A group is there already, so that the move begins at once. */
    private SimulatedServer create(String settings) {
        client.insist("STREAM.CREATE.other", "{'name':'other','num_replicas':3}", any -> true);
        client.insist("STREAM.DELETE.other", "", any -> true);
        return cluster.world.servers.get(client.insist("STREAM.CREATE.s", config(1, settings), any -> true)
                .at("/cluster/leader")
                .asString());
    }

    private static String config(int replicas, String settings) {
        return "{'name':'s','allow_direct':true,'num_replicas':" + replicas + "," + settings + "}";
    }

    private void publish(String text) {
        client.gather("s", text, ack -> !ack.json().has("error"));
    }

    private List<String> contentsAfterTheMove() {
        client.insist("STREAM.INFO.s", "", info -> info.at("/cluster/replicas").size() == 2);
        return client
                .gather("$JS.API.DIRECT.GET.s", "{'seq':1,'batch':10000}", answer -> answer.sequence() == 0)
                .stream()
                .map(SimulatedClient.Heard::payload)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("moments")
    void shouldKeepWhatARaisedLimitAllows(int millis) {
        create("'max_msgs':1");
        publish("old");
        client.order("STREAM.UPDATE.s", config(3, "'max_msgs':1"));
        cluster.world.runFor(Duration.ofMillis(millis));

        client.order("STREAM.UPDATE.s", config(3, "'max_msgs':10"));
        cluster.world.runFor(Duration.ofMillis(30));
        client.insist("STREAM.INFO.s", "", info -> info.at("/config/max_msgs").asInt() == 10);
        publish("new");

        assertThat(contentsAfterTheMove()).contains("old", "new");
    }

    @ParameterizedTest
    @MethodSource("moments")
    void shouldKeepWhatAMemoryStreamHasAcknowledgedAfterARestart(int millis) {
        SimulatedServer source = create("'storage':'memory'");
        publish("old");
        client.order("STREAM.UPDATE.s", config(3, "'storage':'memory'"));
        cluster.world.runFor(Duration.ofMillis(millis));

        source.kill();
        cluster.start(source.name, source.disk.image(false));
        List<String> acknowledged = new ArrayList<>();
        for (int i = 0; acknowledged.isEmpty(); i++) {
            String text = "new-" + i;
            client.ask("s", List.of(), text, ack -> acknowledged.add(text));
            cluster.world.runFor(Duration.ofMillis(5));
        }
        client.insist("STREAM.UPDATE.s", config(3, "'storage':'memory'"), any -> true);

        assertThat(contentsAfterTheMove()).containsAll(acknowledged);
    }
}
