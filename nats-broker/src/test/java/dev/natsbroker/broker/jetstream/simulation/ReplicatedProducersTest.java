package dev.natsbroker.broker.jetstream.simulation;

import static dev.natsbroker.broker.jetstream.stream.TestProducer.FALLBACK_ID;
import static dev.natsbroker.broker.jetstream.stream.TestProducer.OPEN;
import static dev.natsbroker.broker.jetstream.stream.TestProducer.REPEAT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.engine.ProducerModel;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.simulation.SimulatedClient.Heard;
import dev.natsbroker.broker.jetstream.store.ProducerTable;
import dev.natsbroker.broker.jetstream.stream.TestProducer;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import dev.natsbroker.broker.runtime.Sweep;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Every replica that comes to lead a stream knows its producers. */
@Tag("full")
@Seeded
class ReplicatedProducersTest {
    private static final Duration CHECKPOINTED = Duration.ofSeconds(70);

    @Sweep(value = 6, varied = 2)
    void shouldStoreEachNumberOnceThroughCrashesNewLeadersAndMoves(long seed) {
        FaultyCluster cluster = new FaultyCluster(seed, false);

        new ProducerModel(cluster, cluster.random).run(seed % 2 == 0 ? List.of(3) : List.of(3, 1));

        cluster.assertNoFaults();
    }

    @Nested
    class OnThreeServers {
        private final ClusterSimulation cluster = new ClusterSimulation(Seeds.or(761), List.of(3));
        private final World world = cluster.world;
        private final SimulatedClient client = cluster.client;
        private final TestProducer producer = new TestProducer("_R.p.", 1);

        @BeforeEach
        void createStream() {
            world.checkpointBytes = List.of(2_000);
            cluster.found();
            client.insist("STREAM.CREATE.s", config(3), any -> true);
            lead("S1");
        }

        private static String config(int replicas) {
            return "{'name':'s','num_replicas':" + replicas + '}';
        }

        private String send(String reply, String... headers) {
            List<Heard> answers = client.gather(
                    reply,
                    heard -> client.ask("s", reply, List.of(headers), ".".repeat(200), heard),
                    answer -> !answer.hasStatus(503) && !answer.payload().contains("10008"));
            return answers.get(answers.size() - 1).payload();
        }

        /** Each message is followed by one of another publisher, and the producer waits for all but its first. */
        private void publish(int first, int last) {
            for (int number = first; number <= last; number++) {
                if (number == 1) {
                    producer.opened(send(producer.open()));
                } else {
                    send(producer.reply(number, number - 2, 0));
                }
                send("_R.other");
            }
        }

        private void assertRemembers(int last) {
            for (int number = 2; number <= last + 1; number++) {
                assertThat(send(producer.reply(number, number - 2, REPEAT)))
                        .isEqualTo("{\"stream\":\"s\",\"seq\":%d,\"ordered\":true}", 2 * number - 1);
            }
        }

        private JsonNode servers() {
            return client.insist(
                            "STREAM.INFO.s",
                            "",
                            info -> info.path("cluster").has("leader")
                                    && !info.path("cluster").has("desired"))
                    .path("cluster");
        }

        private void lead(String server) {
            for (int i = 0; !servers().path("leader").asString().equals(server); i++) {
                assertThat(i).as("attempts to make %s the leader", server).isLessThan(50);
                client.order("STREAM.LEADER.STEPDOWN.s", "{'placement':{'preferred':'" + server + "'}}");
                world.runFor(Duration.ofSeconds(1));
            }
        }

        private SimulatedDisk kill(String server) {
            world.servers.get(server).kill();
            return world.servers.get(server).disk.image(false);
        }

        @Test
        void shouldKeepThemWhenTheStreamIsScaledDownAndUp() {
            publish(1, 3);

            for (int replicas : List.of(1, 3)) {
                client.insist("STREAM.UPDATE.s", config(replicas), any -> true);
                assertThat(servers().path("replicas")).hasSize(replicas - 1);
            }
            lead("S2");

            assertRemembers(3);
        }

        @Test
        void shouldFetchThemAfterALongAbsenceWhileTheyGoOn() {
            publish(1, 3);
            SimulatedDisk disk = kill("S3");
            publish(4, 30);
            world.runFor(CHECKPOINTED);

            cluster.start("S3", disk);
            publish(31, 90);
            cluster.awaitHealth();
            lead("S3");

            assertRemembers(90);
        }

        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void shouldFetchATableThatIsDamagedOrMissing(boolean isMissing) throws IOException {
            publish(1, 20);
            world.runFor(CHECKPOINTED);
            SimulatedDisk disk = kill("S3");
            var tables = disk.files(file -> file.toString().endsWith(".producers"));
            assertThat(tables).hasSize(1);
            if (isMissing) {
                disk.delete(tables.get(0));
            } else {
                disk.flipRandomBit(tables.get(0));
            }

            cluster.start("S3", disk);
            cluster.awaitHealth();
            lead("S3");

            assertRemembers(20);
        }

        /** As one of release 0.4.0, the leader logs nothing about producers. */
        @ParameterizedTest
        @ValueSource(strings = {"publish", "purge", "restart"})
        void shouldForgetThemWhenALeaderWithoutTheTableAdvancesTheStream(String how) {
            producer.opened(send(producer.open()));
            world.servers.get("S1").withStore("s", store -> store.producers().restore(new byte[0]));
            if (how.equals("purge")) {
                client.insist("STREAM.PURGE.s", "{'seq':10}", any -> true);
            } else {
                send("_R.other");
            }
            world.runFor(Duration.ofSeconds(1));

            kill("S1");
            if (how.equals("restart")) {
                List.of("S2", "S3").forEach(server -> cluster.start(server, kill(server)));
            }

            assertThat(send(producer.reply(2, 0, REPEAT))).contains("11003");
            assertThat(send(producer.reply(3, 0, 0))).contains("\"ordered\":true");
            assertThat(messages()).isEqualTo(how.equals("purge") ? 1 : 3);
        }

        private int messages() {
            return client.insist("STREAM.INFO.s", "", any -> true)
                    .at("/state/messages")
                    .asInt();
        }

        @Test
        void shouldRememberALoneProducerThroughTheLossOfItsLeader() {
            producer.opened(send(producer.open()));
            send(producer.reply(2, 0, 0));
            send(producer.reply(3, 0, 0));

            kill("S1");

            assertThat(send(producer.reply(3, 0, REPEAT))).contains("\"seq\":3,\"ordered\":true");
        }

        @Test
        void shouldRecognizeAFallbackIdAtTheNextLeader() {
            String open = producer.reply(1, 0, OPEN | FALLBACK_ID);
            send(open, "Nats-Msg-Id: one");

            kill("S1");

            assertThat(send("_R.other", "Nats-Msg-Id: one")).contains("\"seq\":1,\"duplicate\": true");
        }

        @Test
        void shouldAcknowledgeOnlyWhatTheSurvivorOfARescueHas() {
            publish(1, 2);
            world.runFor(Duration.ofSeconds(1));
            SimulatedDisk disk = kill("S3");
            publish(3, 4);
            kill("S1");
            kill("S2");
            cluster.start("S3", disk);
            world.runFor(Duration.ofSeconds(10));

            SimulatedServer survivor = world.servers.get("S3");
            survivor.ask(node ->
                    CompletableFuture.completedFuture(node.member().metaRescue().lowerQuorum(1)));
            world.runFor(Duration.ofSeconds(20));
            survivor.ask(node -> node.member().rescue(new StreamKey("A", "s"), "", false));

            assertThat(send(producer.reply(4, 2, REPEAT))).contains("11001");
            assertRemembers(2);
            assertThat(messages()).isEqualTo(5);
        }

        @Test
        void shouldCarryATableAtItsLimitsThroughMovesAndARepair() {
            client.insist("STREAM.UPDATE.s", config(1), any -> true);
            String leader = servers().path("leader").asString();
            publish(1, 2);
            world.servers.get(leader).withStore("s", store -> fill(store.producers()));

            client.insist("STREAM.UPDATE.s", config(3), any -> true);
            assertThat(servers().path("replicas")).hasSize(2);
            kill("S3");
            cluster.start("S3", cluster.emptyDisk("S3"));
            cluster.awaitHealth();
            lead("S3");

            assertRemembers(2);
            world.servers
                    .get("S3")
                    .withStore(
                            "s",
                            store -> assertThat(store.producers().snapshot()).hasSizeGreaterThan(4_900_000));
        }

        /** Adds 9,990 producers with 19 runs each. */
        private static void fill(ProducerTable table) {
            ByteBuffer snapshot =
                    ByteBuffer.allocate(6 << 20).order(ByteOrder.LITTLE_ENDIAN).put(table.snapshot());
            for (int name = 0; name < 9_990; name++) {
                snapshot.putLong(name)
                        .putLong(0)
                        .put((byte) 0)
                        .putLong(1)
                        .putLong(19)
                        .putInt(19);
                LongStream.rangeClosed(1, 19)
                        .forEach(number -> snapshot.putLong(number).putLong(1).putLong(1));
            }
            table.replace(Arrays.copyOf(snapshot.array(), snapshot.position()));
        }

        @Test
        void shouldGiveKeysWhileAServerIsDownThatTheLeaderHasNeverHeard() {
            kill("S3");
            cluster.start("S1", kill("S1"));
            cluster.start("S2", kill("S2"));

            assertThat(send(producer.open())).contains("\"key\"");
        }
    }
}
