package dev.natsbroker.broker.mqtt.durability;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestPacket.Type.PUBCOMP;
import static dev.natsbroker.broker.mqtt.TestPacket.Type.PUBREL;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static dev.natsbroker.broker.mqtt.durability.PacketFlows.take;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.durability.RestartableServer.Ending;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Devices return to this server after it has taken over a {@link RecordedMqttStore}. */
@Tag("full")
class MqttStoreTakeoverTest {

    private RestartableServer server = RestartableServer.onManualClock(1);

    @AfterEach
    void stop() {
        server.close();
    }

    private void startOn(String version) throws IOException {
        RecordedMqttStore.copyTo(server, version);
        server.start();
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.9.10", "2.10.27", "2.15.1"})
    void shouldKeepSessions(String version) throws IOException {
        startOn(version);

        MqttTestClient device = assertDeviceGetsWhatItHasMissed();

        server.publish("live/x", 0, "live");
        assertThat(take(device, 1)).containsExactly("live");
        device.unsubscribe("a/#");
        server.publish("a", 1, "unwanted");
        server.publish("/v1/x", 1, "end");
        assertThat(take(device, 1)).containsExactly("end");
        assertNothingIsLeft(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.9.10", "2.10.27", "2.15.1"})
    void shouldKeepRetainedMessagesButNoRemovedOne(String version) throws IOException {
        startOn(version);

        MqttTestClient device = server.subscriber("new", "r/#", 1);

        server.publish("r/end", 1, "end");
        assertThat(device.acknowledge(device.receive()))
                .extracting(TestPacket::topic, TestPacket::text, TestPacket::qos, TestPacket::retain)
                .containsExactly("r/v1", "new", 1, true);
        assertThat(server.streamInfo("$MQTT_rmsgs").at("/config/max_msgs").asLong())
                .isEqualTo(1_000_000);
        assertThat(server.streamInfo("$MQTT_msgs").at("/config/discard").asString())
                .isEqualTo("new");
        assertThat(take(device, 1)).containsExactly("end");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.10.27", "2.15.1"})
    void shouldCompleteQos2InBothDirections(String version) throws IOException {
        startOn(version);

        assertQos2Completes();
    }

    @Test
    void shouldRefuseAUserWhoIsDeniedAllSubscriptionsOfASession() throws IOException {
        server.with("""
                no_auth_user: backend
                authorization { users: [
                  {user: backend, password: pw}, {user: sensor, password: pw, permissions: {subscribe: "sensors.>"}}] }
                """);
        startOn("2.15.1");

        assertThat(server.open(V3).connect(kept("device").login("sensor", "pw")).code())
                .isEqualTo(5);

        assertDeviceGetsWhatItHasMissed();
    }

    @Test
    void shouldRemoveSessionsOnACleanStart() throws IOException {
        startOn("2.15.1");

        List.of("device", "reader", "writer").forEach(id -> server.newSession(clean(id)));

        assertNothingIsLeft(0);
        server.awaitEmpty("$MQTT_qos2in");
        server.awaitEmpty("$MQTT_out");
    }

    @Test
    void shouldSurviveAPowerCutAnywhereInTheConversion() throws IOException {
        boolean wasCut = true;
        for (int operations = 0; wasCut; operations += 2) {
            server.close();
            server = RestartableServer.onManualClock(operations);
            startOn("2.15.1");
            server.disk().takeImageAfter(operations, true);
            List.of("device", "writer", "reader").forEach(server::resumeSession);
            wasCut = server.disk().isImageTaken();

            server.restart(Ending.POWER_CUT);

            assertDeviceGetsWhatItHasMissed();
            assertQos2Completes();
            assertNothingIsLeft(2);
        }
    }

    private MqttTestClient assertDeviceGetsWhatItHasMissed() {
        server.publish("a/c", 1, "since the takeover");
        MqttTestClient device = server.connect(V3, kept("device"), true);
        assertThat(take(device, 4)).containsExactly("unacknowledged", "parent", "empty level", "since the takeover");
        return device;
    }

    private void assertQos2Completes() {
        MqttTestClient reader = server.connect(V3, kept("reader"), true);
        reader.expect(PUBREL, RecordedMqttStore.AWAITS_COMPLETION);
        reader.send(PUBCOMP, RecordedMqttStore.AWAITS_COMPLETION);
        MqttTestClient writer = server.connect(V3, kept("writer"), true);
        PacketFlows.publishWithoutRelease(
                writer, message("q", "unreleased").retain().dup(), RecordedMqttStore.AWAITS_RELEASE);
        PacketFlows.release(writer, RecordedMqttStore.AWAITS_RELEASE);
        writer.publish("q", "end", 2);

        assertThat(take(reader, 2)).containsExactly("unreleased", "end");
        server.awaitEmpty("$MQTT_qos2in");
        server.awaitEmpty("$MQTT_out");
    }

    private void assertNothingIsLeft(int consumers) {
        server.advanceUntil(
                "the removal of old consumers",
                () -> server.consumers("$MQTT_msgs").size() == consumers);
        server.awaitEmpty("$MQTT_msgs");
    }
}
