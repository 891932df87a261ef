package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Seeded;
import dev.natsbroker.broker.runtime.Seeds;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One clock of three is an hour off, and the streams keep the time of the other two. */
@Tag("full")
@Seeded
class WrongClockTest {
    private final SpreadStreams streams = new SpreadStreams(Seeds.or(1), 3, 0);
    private final World world = streams.world;
    private final SimulatedClient client = streams.client;

    private void create(String settings) {
        client.insist(
                "STREAM.CREATE.s", "{'name':'s','subjects':['s.*'],'num_replicas':3," + settings + "}", any -> true);
        leadBy("S1");
    }

    private void leadBy(String server) {
        world.runFor(Duration.ofSeconds(1));
        if (streams.ledBy(server) == 0) {
            client.insist("STREAM.LEADER.STEPDOWN.s", "{'placement':{'preferred':'" + server + "'}}", any -> true);
        }
        client.insist(
                "STREAM.INFO.s",
                "",
                info -> info.at("/cluster/leader").asString("").equals(server));
    }

    private String publish(String... headers) {
        return client.gather("an ack", acks -> client.ask("s.a", List.of(headers), "fresh", acks), any -> true)
                .get(0)
                .payload();
    }

    private int stateAfter(int seconds, String member) {
        world.runFor(Duration.ofSeconds(seconds));
        return client.insist("STREAM.INFO.s", "", any -> true)
                .at("/state/" + member)
                .asInt();
    }

    private void setClock(String server, int hours) {
        world.servers.get(server).clockError = Duration.ofHours(hours);
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "'max_age':60000000000,Other: 1,false",
                "'allow_msg_ttl':true,Nats-TTL: 60s,false",
                "'max_age':60000000000,Other: 1,true"
            })
    void shouldExpireOnTimeUnderALeaderWhoseClockIsAhead(String settings, String header, boolean startsSo) {
        create(settings);
        publish(header);

        if (startsSo) {
            world.clockErrorAtStart = Duration.ofHours(1);
            streams.restart("S2");
        }
        setClock("S2", 1);
        leadBy("S2");

        assertThat(stateAfter(30, "messages")).isOne();
        assertThat(stateAfter(35, "messages")).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 1})
    void shouldExpireOnTimeWhatALeaderStampedAsItsClockJumped(int hours) {
        create("'max_age':60000000000");

        setClock("S1", hours);
        publish();
        leadBy("S2");

        assertThat(stateAfter(30, "messages")).isOne();
        assertThat(stateAfter(35, "messages")).isZero();
    }

    @Test
    void shouldKeepTheDuplicateWindow() {
        create("'duplicate_window':120000000000");
        publish("Nats-Msg-Id: 1");

        setClock("S2", 1);
        leadBy("S2");
        world.runFor(Duration.ofSeconds(5));

        assertThat(publish("Nats-Msg-Id: 1")).contains("duplicate");
    }

    @Test
    void shouldFireAScheduleWhenTheMajorityHasReachedItsDate() {
        create("'allow_msg_schedules':true");
        publish("Nats-Schedule: @at " + world.servers.get("S1").now().plusSeconds(1800), "Nats-Schedule-Target: s.b");

        setClock("S1", 1);
        assertThat(stateAfter(20, "last_seq")).isOne();

        setClock("S2", 1);
        assertThat(stateAfter(5, "last_seq")).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "-1, 0", "1, 20"})
    void shouldExpireTheOnlyReplicaOnTimeAfterAStartWithAWrongClock(int hours, int secondsAlone) {
        client.insist("STREAM.CREATE.s", "{'name':'s','subjects':['s.*'],'max_age':90000000000}", any -> true);
        publish();
        String host = streams.leaders().get("s");
        List<SimulatedServer> stopped = world.servers.values().stream()
                .filter(server -> secondsAlone > 0 && !server.name.equals(host))
                .toList();
        stopped.forEach(SimulatedServer::kill);

        world.clockErrorAtStart = Duration.ofHours(hours);
        streams.restart(host);
        world.runFor(Duration.ofSeconds(secondsAlone));
        world.clockErrorAtStart = Duration.ZERO;
        stopped.forEach(server -> streams.cluster.start(server.name, server.disk.image(false)));

        assertThat(stateAfter(30, "messages")).isOne();
        assertThat(stateAfter(65, "messages")).isZero();
    }
}
