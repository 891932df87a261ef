package dev.natsbroker.broker.mqtt.durability;

import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.durability.RestartableServer.Ending;
import dev.natsbroker.broker.runtime.Await;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;

/** A session with thousands of filters, as Home Assistant has one. */
@Tag("full")
class LargeSessionTest {

    @AutoClose
    private final RestartableServer server = RestartableServer.onManualClock(1).start();

    private static String topic(int number) {
        return "homeassistant/binary_sensor/0x00158d0001a2b3c4/occupancy_of_the_living_room/" + number + "/state";
    }

    /** Each filter in a packet of its own. */
    private MqttTestClient subscriber(int filters, int qos) {
        MqttTestClient client = server.newSession(kept("id"));
        TestBytes packets = new TestBytes();
        IntStream.range(0, filters)
                .forEach(i -> packets.raw(new TestBytes()
                        .u16(i + 1)
                        .u8(0)
                        .string(topic(i))
                        .u8(qos)
                        .toPacket(0x82)));
        client.send(packets.toArray());
        IntStream.range(0, filters)
                .forEach(i ->
                        assertThat(client.next()).returns(i + 1, TestPacket::id).returns(qos, TestPacket::code));
        return client;
    }

    /** The subject of each message of the stream of sessions that is a part. */
    private List<String> parts() {
        return List.copyOf(server.api("STREAM.INFO.$MQTT_sess", "{\"subjects_filter\":\"$MQTT.sess.*.*\"}")
                .at("/state/subjects")
                .propertyNames());
    }

    private JsonNode storedBy(long sequence) {
        return server.api("STREAM.MSG.GET.$MQTT_sess", "{\"seq\":" + sequence + "}")
                .path("message");
    }

    @ParameterizedTest
    @EnumSource
    void shouldGrantAndKeep4000Filters(Ending ending) {
        subscriber(4000, 1).unsubscribe(topic(1));
        server.restart(ending);
        List.of(0, 1, 3999).forEach(i -> server.publish(topic(i), 1, "state " + i));
        assertThat(PacketFlows.take(server.resumeSession("id"), 2)).containsExactly("state 0", "state 3999");
    }

    @Test
    void shouldNotWriteTheFiltersForAQos2Message() {
        MqttTestClient client = subscriber(2000, 2);
        List<String> before = parts();
        server.publish(topic(7), 2, "once");
        PacketFlows.receiveWithoutCompletion(client);
        long last = server.streamInfo("$MQTT_sess").at("/state/last_seq").asLong();
        assertThat(storedBy(last).path("data").asString()).hasSizeBetween(1, 1000);
        assertThat(parts()).isNotEmpty().isEqualTo(before);
    }

    @Test
    void shouldLeaveNoPartOfReplacedFiltersOrOfAnEndedSession() {
        MqttTestClient client = subscriber(100, 1);
        client.unsubscribe(topic(0));
        assertThat(parts()).hasSize(1);
        client.disconnect();
        server.newSession(clean("id"));
        assertThat(parts()).isEmpty();
    }

    @Test
    void shouldTellAClientWhoseFiltersWereRemovedThatItsSessionIsGone() {
        subscriber(100, 1).disconnect();
        server.api("STREAM.PURGE.$MQTT_sess", "{\"filter\":\"$MQTT.sess.*.*\"}");
        server.newSession(kept("id")).disconnect();
        Await.until("no consumer", () -> server.consumers("$MQTT_msgs").isEmpty());
        server.resumeSession("id");
    }

    @Test
    void shouldRefuseOnlyTheFiltersThatExceedTheConsumer() {
        MqttTestClient client = subscriber(100, 1);
        List<String> tooMany =
                IntStream.range(100, 10_000).mapToObj(i -> topic(i) + "/#").toList();
        assertThat(client.subscribe(tooMany, 1, new TestBytes()).codes()).containsOnly(0x97);
        server.restart(Ending.KILL);
        server.publish(topic(99), 1, "kept");
        assertThat(PacketFlows.take(server.resumeSession("id"), 1)).containsExactly("kept");
    }
}
