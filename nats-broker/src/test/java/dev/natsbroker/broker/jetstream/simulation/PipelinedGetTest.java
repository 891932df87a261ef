package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Gets of the API from a replicated stream, in simulated time. */
@Tag("full")
@Seeded
class PipelinedGetTest {
    private static final String GET = "$JS.API.STREAM.MSG.GET.s";
    private static final String LAST = "{'last_by_subj':'s'}";

    private final ClusterSimulation cluster = new ClusterSimulation(Seeds.or(1)).found();
    private final World world = cluster.world;
    private final SimulatedClient client = cluster.client;
    private final List<SimulatedClient.Heard> answers = new ArrayList<>();
    private String leader;

    @BeforeEach
    void createStream() {
        leader = client.insist("STREAM.CREATE.s", "{'name':'s','num_replicas':3}", any -> true)
                .at("/cluster/leader")
                .asString();
        client.gather("s", "first", ack -> !ack.json().has("error"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'seq':1}", LAST})
    void shouldShareCommitsAmongManyGetsWhileMessagesFlow(String request) {
        for (int i = 0; i < 1_000; i++) {
            client.ask(GET, List.of(), request, answers::add);
        }

        for (int millis = 0; millis < 800; millis++) {
            client.ask("s", List.of(), "more", ack -> {});
            world.runFor(Duration.ofMillis(1));
        }

        assertThat(answers).hasSize(1_000).allMatch(answer -> answer.json().has("message"));
    }

    @Test
    void shouldNotAnswerByAConfirmationFromBeforeTheRequest() {
        client.gather(GET, LAST, answer -> answer.json().has("message"));
        world.servers.values().stream()
                .filter(server -> !server.name.equals(leader))
                .forEach(SimulatedServer::kill);

        client.ask(GET, List.of(), LAST, answers::add);
        world.runFor(Duration.ofSeconds(10));

        assertThat(answers).singleElement().matches(answer -> answer.payload().contains("10008"));
    }
}
