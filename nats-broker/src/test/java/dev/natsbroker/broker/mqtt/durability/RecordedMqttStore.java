package dev.natsbroker.broker.mqtt.durability;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static dev.natsbroker.broker.mqtt.durability.PacketFlows.take;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.conformance.ReferenceServer;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.SmallFiles;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * Stores in which nats-server has left MQTT sessions. To record one, run this class with {@code -Dtest.nats-server}; the arguments are an empty
 * directory and the ZIP file.
 */
final class RecordedMqttStore {

    static final int AWAITS_RELEASE = 7;
    static final int AWAITS_COMPLETION = 1;

    private RecordedMqttStore() {}

    static void copyTo(RestartableServer server, String version) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(
                Objects.requireNonNull(RecordedMqttStore.class.getResourceAsStream(version + ".zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path path = server.store().resolve(entry.getName());
                Folders.make(server.disk(), path.getParent());
                SmallFiles.replaceDurably(server.disk(), path, ".tmp", ByteBuffer.wrap(zip.readAllBytes()));
            }
        }
    }

    public static void main(String[] arguments) throws IOException {
        Path store = Path.of(arguments[0]);
        try (ReferenceServer server = ReferenceServer.start(
                        "server_name: S\njetstream { store_dir: '" + store + "' }\nmqtt { listen: '127.0.0.1:-1' }");
                MqttTestClient publisher = MqttTestClient.connected(server.mqttPort(), V3, kept("writer"));
                MqttTestClient leftover = MqttTestClient.connected(server.mqttPort(), V3, clean("leftover"))) {
            leftover.subscribe("#", 1);
            leavePendingMessages(server.mqttPort(), publisher);
            leaveRetainedMessages(publisher);
            leaveQos2HalfDone(server.mqttPort(), publisher);
            // nats-server writes its consumers lazily, and only a kill leaves a clean session behind.
            System.out.println("Wait ten seconds, then press Enter");
            System.in.read();
            zip(store, Path.of(arguments[1]));
        }
    }

    private static void leavePendingMessages(int port, MqttTestClient publisher) {
        MqttTestClient device = MqttTestClient.connected(port, V3, kept("device"));
        device.subscribe("a/#", 1);
        device.subscribe("live/+", 0);
        publisher.publish("a/b", "acknowledged", 1);
        take(device, 1);
        publisher.publish("a/b", "unacknowledged", 1);
        device.receive();
        publisher.publish("/v1/x", "before the subscription", 1);
        device.subscribe("/v1/+", 1);
        publisher.publish("a", "acknowledged parent", 1);
        take(device, 1);
        device.disconnect();
        publisher.publish("a", "parent", 1);
        publisher.publish("/v1/x", "empty level", 1);
    }

    private static void leaveRetainedMessages(MqttTestClient publisher) {
        publisher.publish(message("r/removed", "old").qos(1).retain());
        publisher.publish(message("r/v1", "old").qos(1).retain());
        publisher.publish(message("r/v1", "new").qos(1).retain());
        publisher.publish(message("r/removed", "").qos(1).retain());
    }

    private static void leaveQos2HalfDone(int port, MqttTestClient publisher) {
        MqttTestClient reader = MqttTestClient.connected(port, V3, kept("reader"));
        if (reader.subscribe("q", 2) == 2) {
            publisher.publish("q", "received", 2);
            assertThat(PacketFlows.receiveWithoutCompletion(reader)).isEqualTo(AWAITS_COMPLETION);
            PacketFlows.publishWithoutRelease(
                    publisher, message("q", "unreleased").retain(), AWAITS_RELEASE);
        }
        reader.disconnect();
    }

    private static void zip(Path store, Path target) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(target))) {
            for (Path file : Folders.files(Disk.system(), store)) {
                zip.putNextEntry(new ZipEntry(store.relativize(file).toString()));
                Files.copy(file, zip);
            }
        }
    }
}
