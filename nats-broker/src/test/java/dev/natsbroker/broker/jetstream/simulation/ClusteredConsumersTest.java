package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Limits and repeated requests for consumers, as clients of a cluster of nats-servers 2.15.1 see them. */
@Seeded
class ClusteredConsumersTest {

    private final ClusterSimulation cluster = new ClusterSimulation(Seeds.or(27), List.of(3));

    @AfterEach
    void expectNoFaults() {
        assertThat(cluster.world.faults).isEmpty();
    }

    private void start(JetStreamAccountOptions limits) {
        cluster.world.accountLimits = limits;
        cluster.found();
        for (String name : List.of("s", "t")) {
            cluster.client.insist("STREAM.CREATE." + name, "{'name':'" + name + "','num_replicas':3}", any -> true);
            cluster.client.insist(
                    "STREAM.INFO." + name, "", info -> info.path("cluster").has("leader"));
        }
    }

    private static JetStreamAccountOptions consumers(int max) {
        return JetStreamAccountOptions.builder().maxConsumers(max).build();
    }

    /** The error code, 0 for none. */
    private int create(String stream, String name, String fields) {
        String request =
                "{'stream_name':'" + stream + "','action':'create','config':{'name':'" + name + "'" + fields + "}}";
        return cluster.client
                .gather("$JS.API.CONSUMER.CREATE." + stream + "." + name, request, any -> true)
                .get(0)
                .json()
                .at("/error/err_code")
                .asInt(0);
    }

    private int createDurable(String stream, String name, int replicas) {
        return create(stream, name, ",'durable_name':'" + name + "','num_replicas':" + replicas);
    }

    @Test
    void shouldTakeTheSameRequestForAnEphemeralConsumerAgain() {
        start(JetStreamAccountOptions.unlimited());

        assertThat(create("s", "c", "")).isZero();
        assertThat(create("s", "c", "")).isZero();
        assertThat(create("s", "c", ",'description':'another'")).isEqualTo(10148);
    }

    @Test
    void shouldApplyTheLimitOfTheAccountToEachStream() {
        start(consumers(1));

        assertThat(createDurable("s", "a", 0)).isZero();
        assertThat(createDurable("t", "a", 0)).isZero();
        assertThat(createDurable("t", "b", 1)).isEqualTo(10026);
    }

    @Test
    void shouldCountAConsumerInTheTierOfItsOwnReplicas() {
        start(consumers(2).withTiers(Map.of("R1", consumers(2), "R3", consumers(1))));

        assertThat(createDurable("s", "a", 0)).isZero();
        assertThat(createDurable("s", "b", 3)).isEqualTo(10026);
        assertThat(createDurable("s", "c", 2)).isEqualTo(10120);
        assertThat(createDurable("s", "d", 1)).isZero();
        assertThat(create("s", "e", ",'inactive_threshold':3600000000000")).isZero();
        assertThat(createDurable("s", "f", 1)).isEqualTo(10026);

        JsonNode tiers = cluster.client
                .insist("INFO", "", info -> info.path("consumers").asInt() == 3)
                .path("tiers");
        assertThat(tiers.at("/R1/consumers").asInt()).isEqualTo(2);
        assertThat(tiers.at("/R3/consumers").asInt()).isOne();
    }

    @Test
    void shouldShowWhatAllReplicasOfATierHold() {
        start(consumers(2).withTiers(Map.of("R3", consumers(1))));
        cluster.client.gather("s", "payload", any -> true);

        JsonNode info = cluster.client.insist(
                "INFO", "", answer -> answer.path("storage").asLong() > 0);

        long bytes = cluster.client
                .insist("STREAM.INFO.s", "", answer -> answer.has("state"))
                .at("/state/bytes")
                .asLong();
        assertThat(info.at("/tiers/R3/storage").asLong()).isEqualTo(3 * bytes);
        assertThat(info.path("tiers").propertyNames()).containsExactly("R3");
    }
}
