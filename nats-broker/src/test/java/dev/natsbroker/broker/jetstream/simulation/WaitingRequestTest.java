package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.simulation.SimulatedClient.Heard;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** API requests that are sent once, while there is no leader to answer them. */
@Seeded
class WaitingRequestTest {
    private static final String CONFIG = "{'name':'s','num_replicas':3}";

    private final ClusterSimulation cluster = new ClusterSimulation(Seeds.or(1), List.of(3));
    private final World world = cluster.world;
    private final SimulatedClient client = cluster.client;
    private final List<Heard> answers = new ArrayList<>();

    @Test
    void shouldCreateTheFirstStreamOfAClusterThatIsStillForming() {
        List<String> names = List.of("S1", "S2", "S3");
        names.forEach(name -> cluster.start(name, new SimulatedDisk(1)));
        world.runFor(Duration.ofMillis(20));
        world.servers.values().forEach(server -> server.losesHeartbeats = true);
        send("STREAM.CREATE.s", CONFIG);
        world.runFor(Duration.ofSeconds(2));

        world.servers.values().forEach(server -> server.losesHeartbeats = false);

        assertThat(onlyAnswer().path("did_create").asBoolean(false)).isTrue();
    }

    @Test
    void shouldLeaveARequestToTheSuccessorOfALeaderThatHasCrashed() {
        cluster.found();
        String leader = client.insist("STREAM.CREATE.s", CONFIG, any -> true)
                .at("/cluster/leader")
                .asString();
        world.runFor(Duration.ofSeconds(2));
        world.servers.get(leader).kill();

        send("CONSUMER.CREATE.s.c", "{'stream_name':'s','config':{'durable_name':'c','ack_policy':'explicit'}}");

        assertThat(onlyAnswer().path("name").asString("")).isEqualTo("c");
    }

    @Test
    void shouldReportAStreamAsCreatedWhoseLeaderDoesNotRespond() {
        cluster.found();
        world.runFor(Duration.ofSeconds(2));
        List<BusyThread> lanes = world.servers.values().stream()
                .map(server -> server.streamThread)
                .toList();

        whileBusy(lanes, () -> {
            send("STREAM.CREATE.s", CONFIG);
            assertThat(onlyAnswer().path("did_create").asBoolean(false)).isTrue();
        });

        client.insist("STREAM.INFO.s", "", info -> info.path("cluster").has("leader"));
    }

    @Test
    void shouldNotLookForAnEarlierLeaderOfANewStream() {
        cluster.found();
        world.runFor(Duration.ofSeconds(2));
        world.servers.values().forEach(server -> server.losesCalls = true);
        client.order("STREAM.CREATE.s", CONFIG);
        world.runUntil(
                Duration.ofSeconds(10),
                () -> world.servers.values().stream().anyMatch(server -> server.listensTo("s")));

        client.publish("s", client.inbox("", answers::add), "first");

        assertThat(world.runUntil(Duration.ofSeconds(1), () -> !answers.isEmpty()))
                .isTrue();
    }

    private static void whileBusy(List<BusyThread> threads, Runnable meanwhile) {
        if (threads.isEmpty()) {
            meanwhile.run();
        } else {
            threads.get(0).busyDuring(() -> whileBusy(threads.subList(1, threads.size()), meanwhile));
        }
    }

    private void send(String request, String body) {
        client.publish("$JS.API." + request, client.inbox("", answers::add), body);
    }

    private JsonNode onlyAnswer() {
        world.runFor(Duration.ofSeconds(10));
        assertThat(answers).hasSize(1);
        return answers.get(0).json();
    }
}
