package dev.natsbroker.broker.release;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestConnect;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestProperty;
import dev.natsbroker.broker.mqtt.TestPublish;
import java.util.List;

/** The MQTT state of a recorded store: a session of each protocol version with two waiting messages, and two retained messages. */
record RecordedSessions(int port) {
    private static final List<Device> DEVICES = List.of(new Device("old", V3, 1), new Device("new", V5, 2));

    private record Device(String id, int version, int qos) {}

    void write(int half) {
        if (half == 0) {
            DEVICES.forEach(this::subscribe);
        }
        try (MqttTestClient sensor = connect()) {
            TestPublish reading = TestPublish.message("room/kitchen", "reading " + half)
                    .qos(2)
                    .with(TestProperty.CONTENT_TYPE, "text/plain");
            assertThat(sensor.publish(reading)).isZero();
            assertThat(sensor.publish(TestPublish.message("state/" + half, "on " + half)
                            .qos(1)
                            .retain()))
                    .isZero();
            sensor.disconnect();
        }
    }

    private void subscribe(Device device) {
        try (MqttTestClient client = MqttTestClient.connected(port, device.version(), TestConnect.kept(device.id()))) {
            assertThat(client.subscribe("room/#", device.qos())).isEqualTo(device.qos());
            client.disconnect();
        }
    }

    void assertThatWorkContinues() {
        try (MqttTestClient client = connect()) {
            for (int half = 0; half < 2; half++) {
                client.subscribe("state/" + half, 0);
                TestPacket retained = client.receive();
                assertThat(retained.text()).isEqualTo("on " + half);
                assertThat(retained.retain()).isTrue();
            }
            client.publish("room/hall", "reading 2", 2);
        }
        DEVICES.forEach(this::assertThatItResumes);
    }

    private void assertThatItResumes(Device device) {
        try (MqttTestClient client = MqttTestClient.open(port, device.version())) {
            assertThat(client.connect(TestConnect.kept(device.id())).sessionPresent())
                    .isTrue();
            for (int number = 0; number < 3; number++) {
                TestPacket message = client.acknowledge(client.receive());
                assertThat(message.text()).isEqualTo("reading " + number);
                assertThat(message.qos()).isEqualTo(device.qos());
                assertThat(message.property(TestProperty.CONTENT_TYPE))
                        .isEqualTo(device.version() == V5 && number < 2 ? "text/plain" : null);
            }
            client.disconnect();
        }
    }

    private MqttTestClient connect() {
        return MqttTestClient.connected(port, V5, TestConnect.clean("sensor"));
    }
}
