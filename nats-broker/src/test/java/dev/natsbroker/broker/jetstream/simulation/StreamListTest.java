package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What lists and infos show of streams on other servers. */
@Tag("full")
@Seeded
class StreamListTest {
    private final ClusterSimulation cluster = new ClusterSimulation(Seeds.or(1)).found();
    private final SimulatedClient client = cluster.client;

    private JsonNode ask(String name, String body) {
        return client.insist(name, body, any -> true);
    }

    @Test
    void shouldListAStreamWhoseServerIsOffline() {
        String server =
                ask("STREAM.CREATE.s", "{'name':'s'}").at("/cluster/leader").asString();
        cluster.world.servers.get(server).stop();
        cluster.world.runFor(Duration.ofSeconds(5));

        JsonNode list = ask("STREAM.LIST", "");

        assertThat(list.path("missing")).hasToString("[\"s\"]");
        assertThat(list.at("/streams/0/config/name").asString()).isEqualTo("s");
        assertThat(list.at("/streams/0/cluster").has("leader")).isFalse();
        assertThat(list.at("/streams/0/cluster/replicas/0/name").asString()).isEqualTo(server);
        assertThat(list.at("/streams/0/cluster/replicas/0/offline").asBoolean()).isTrue();
    }

    @Test
    void shouldListAStreamThatChangesItsLeader() {
        ask("STREAM.CREATE.s", "{'name':'s','num_replicas':3}");

        client.order("STREAM.LEADER.STEPDOWN.s", "");

        for (int i = 0; i < 100; i++) {
            assertThat(ask("STREAM.LIST", "").path("streams")).hasSize(1);
        }
    }

    @Test
    void shouldNameAStreamAndItsMirrorsAsAlternates() {
        ask("STREAM.CREATE.s", "{'name':'s','num_replicas':3}");
        ask("STREAM.CREATE.far", "{'name':'far','mirror':{'name':'s','external':{'api':'$JS.far.API'}}}");
        assertThat(ask("STREAM.INFO.s", "").has("alternates")).isFalse();

        ask("STREAM.CREATE.m", "{'name':'m','mirror':{'name':'s'}}");
        cluster.world.runFor(Duration.ofSeconds(1));

        assertThat(ask("STREAM.INFO.s", "").path("alternates"))
                .hasToString("[{'name':'s','cluster':'C'},{'name':'m','cluster':'C'}]".replace('\'', '"'));
        assertThat(ask("STREAM.INFO.m", "").has("alternates")).isFalse();
    }
}
