package dev.natsbroker.broker.mqtt.durability;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static dev.natsbroker.broker.mqtt.durability.PacketFlows.take;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.store.MqttCounters;
import dev.natsbroker.broker.runtime.Await;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator deletes streams or consumers: no device stays connected without getting its messages, and all works again afterwards. */
@Tag("full")
class DeletedMqttAssetsTest {

    private final RestartableServer server = RestartableServer.onManualClock(1).start();

    @AfterEach
    void stop() {
        server.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDisconnectADeviceWhoseConsumerIsGoneAndServeItAgain(boolean wholeStream) {
        server.publish("other", 1, "raises", "the", "sequence");
        MqttTestClient device = server.subscriber("device", "a", 1);
        server.publish("a", 1, "before");
        take(device, 1);

        change(
                wholeStream
                        ? "STREAM.DELETE.$MQTT_msgs"
                        : "CONSUMER.DELETE.$MQTT_msgs."
                                + server.consumers("$MQTT_msgs").get(0));

        server.advanceUntil(
                "the missed heartbeats",
                () -> MqttFigures.count(server.broker(), MqttCounters.Event.STORE_FAILURE) > 0);
        device.awaitClose();
        device = server.resumeSession("device");
        device.ping(); // the consumer is created after the CONNACK
        server.publish("a", 1, "after");
        assertThat(take(device, 1)).containsExactly("after");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DELETE.$MQTT_sess",
                "PURGE.$MQTT_sess",
                "DELETE.$MQTT_msgs",
                "PURGE.$MQTT_msgs",
                "DELETE.$MQTT_rmsgs"
            })
    void shouldServeDevicesThatTryAgain(String operation) {
        server.publish("other", 1, "raises", "the", "sequence");
        server.subscriber("device", "a", 1);

        change("STREAM." + operation);

        MqttTestClient device = Await.success(() -> "a subscription and a publish", () -> {
            server.advance(Duration.ofSeconds(2));
            MqttTestClient again = server.open(V5);
            again.connect(kept("device"));
            again.subscribe("a", 1);
            again.publish(message("r", "retained").qos(1).retain());
            return again;
        });
        server.publish("a", 1, "after");
        assertThat(take(device, 1)).containsExactly("after");
        device.subscribe("r", 1);
        assertThat(take(device, 1)).containsExactly("retained");
        server.awaitEmpty("$MQTT_msgs");
    }

    @Test
    void shouldCreateTheConsumerOfAGroupAgain() {
        MqttTestClient worker = server.subscriber("worker", "$share/g/a", 1);

        change("CONSUMER.DELETE.$MQTT_msgs." + server.consumers("$MQTT_msgs").get(0));

        server.advanceUntil(
                "a new consumer", () -> !server.consumers("$MQTT_msgs").isEmpty());
        server.publish("a", 1, "after");
        assertThat(take(worker, 1)).containsExactly("after");
    }

    @Test
    void shouldExpireSessionsInANewStreamOfRecords() {
        for (int round = 0; round < 2; round++) {
            server.newSession(kept("device", 2)).subscribe("a", 1);
            server.connect(V5, kept("device", 2), true).disconnect();

            server.advanceUntil(
                    "the expiry", () -> server.consumers("$MQTT_msgs").isEmpty() && server.sessions() == 0);

            change("STREAM.DELETE.$MQTT_sess");
        }
    }

    private void change(String subject) {
        assertThat(server.api(subject, "").path("success").asBoolean()).isTrue();
    }
}
