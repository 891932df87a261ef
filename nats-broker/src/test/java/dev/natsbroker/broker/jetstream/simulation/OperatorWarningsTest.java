package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.blob.BlobOptions;
import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lines of the log that ask the operator to act. */
@Tag("full")
@Seeded
class OperatorWarningsTest {

    private final ClusterSimulation cluster = new ClusterSimulation(Seeds.or(761), List.of(3));
    private final World world = cluster.world;
    private final SimulatedClient client = cluster.client;

    @BeforeEach
    void startServers() {
        world.blobs = BlobOptions.DEFAULT; // damage is done to the messages in a segment
        world.clockErrorAtStart = Duration.ZERO;
        cluster.found();
    }

    private List<String> linesOf(String server, String text) {
        return world.story.stream()
                .filter(line -> line.contains(" " + server + " ") && line.contains(text))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"2,ahead of", "-2,behind"})
    void shouldWarnOnceOfAClockThatIsHoursOff(int hours, String direction) {
        world.servers.get("S2").clockError = Duration.ofHours(hours);

        world.runFor(Duration.ofMinutes(1));

        assertThat(linesOf("S1", "the clock of"))
                .singleElement()
                .asString()
                .contains("WARN JetStream: the clock of server 'S2' is 7200 s " + direction + " this server's");
        assertThat(linesOf("S2", "the clock of")).hasSize(2);
    }

    @Test
    void shouldNotTakeAPauseOrAFewSecondsForAWrongClock() {
        world.servers.get("S3").clockError = Duration.ofSeconds(5);
        world.servers.get("S2").pause(Duration.ofSeconds(30).toNanos());

        world.runFor(Duration.ofMinutes(1));

        assertThat(world.story).noneMatch(line -> line.contains("the clock of"));
    }

    @Test
    void shouldAcceptAHeartbeatWithoutAClock() {
        SimulatedServer listener = world.servers.get("S1");
        SimulatedServer older = new SimulatedServer(world, "older", new SimulatedDisk(1));
        String heartbeat = """
                {"profile":{"store":"1","cluster":"C","tags":[],"importsStores":true,"keepsMessages":true},"backs":"","leads":{},"presence":"GONE"}""";

        for (int i = 0; i < 20; i++) {
            older.send(listener.name, "heartbeat", heartbeat.getBytes(StandardCharsets.UTF_8));
            world.runFor(Duration.ofSeconds(1));
        }

        assertThat(linesOf("S1", "'older'")).isEmpty();
    }

    @Test
    void shouldWarnOfASecondServerWithItsName() {
        SimulatedServer twin = new SimulatedServer(world, "S1", new SimulatedDisk(1));
        List<byte[]> heartbeats = new ArrayList<>();
        world.servers.get("S3").listen("heartbeat", (from, message) -> heartbeats.add(message));
        world.runFor(Duration.ofSeconds(2));

        heartbeats.forEach(heartbeat -> twin.send("S1", "heartbeat", heartbeat));
        world.runFor(Duration.ofSeconds(1));

        assertThat(heartbeats).hasSizeGreaterThan(1);
        assertThat(linesOf("S1", "WARN JetStream: another server is named 'S1', too"))
                .hasSize(1);
    }

    @Test
    void shouldNotAskForAMajorityWhileAnElectedLeaderDoesNotServeYet() {
        client.insist("STREAM.CREATE.s", "{'name':'s','num_replicas':3}", any -> true);
        world.servers.values().forEach(server -> server.losesHeartbeats = true);

        world.runFor(Duration.ofSeconds(30));
        assertThat(world.story).noneMatch(line -> line.contains("has no leader, its streams wait"));

        world.servers.get("S2").kill();
        world.servers.get("S3").kill();
        world.runFor(Duration.ofSeconds(30));
        assertThat(linesOf("S1", "has no leader, its streams wait")).isNotEmpty();
    }

    @Test
    void shouldNameTheElectionTimeoutWhileARoundTripOutlastsTheLease() {
        String leader = client.insist("STREAM.CREATE.s", "{'name':'s','num_replicas':3}", any -> true)
                .at("/cluster/leader")
                .asString();
        String advice = "takes 900 ms. Check the network, or set jetstream.election_timeout to 3s on all servers";

        world.roundTripBeyondLease = Duration.ofMillis(900);
        world.runFor(Duration.ofSeconds(30));

        assertThat(linesOf(leader, advice)).hasSize(1);
        assertThat(world.servers.get(leader).figures().streamProblems().values())
                .singleElement()
                .asString()
                .contains("consumers deliver nothing", advice);

        world.roundTripBeyondLease = Duration.ZERO;
        cluster.awaitHealth();
        assertThat(linesOf(leader, "holds a lease again")).hasSameSizeAs(linesOf(leader, advice));
    }

    @Test
    void shouldContinueWithWhatIsLeftIfAllReplicasAreDamaged() {
        client.insist("STREAM.CREATE.s", "{'name':'s','num_replicas':3}", any -> true);
        for (int i = 0; i < 20; i++) {
            client.gather("s", "x".repeat(200), ack -> ack.json().has("seq"));
        }
        world.runFor(Duration.ofSeconds(70)); // each replica writes a checkpoint

        List<SimulatedServer> servers = List.copyOf(world.servers.values());
        servers.forEach(SimulatedServer::kill);
        for (SimulatedServer server : servers) {
            SimulatedDisk disk = server.disk.image(false);
            disk.flipBit(
                    disk.files(file -> file.toString().endsWith(".seg")).stream()
                            .sorted()
                            .findFirst()
                            .orElseThrow(),
                    150,
                    0);
            cluster.start(server.name, disk);
        }

        client.gather(
                "$JS.API.STREAM.MSG.GET.s",
                "{'seq':1}",
                answer -> answer.payload().contains("10037"));
        assertThat(world.faults)
                .anyMatch(line -> line.contains("no replica has 1 of its messages, from sequence 1 on"));
        client.insist("STREAM.INFO.s", "", info -> info.path("state").has("lost"));
        client.insist("STREAM.MSG.GET.s", "{'seq':20}", any -> true);
        client.gather("s", "more", ack -> ack.json().path("seq").asInt(0) > 20);
    }
}
