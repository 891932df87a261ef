package dev.natsbroker.broker.mqtt.durability;

import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestPacket.Type.PUBACK;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static dev.natsbroker.broker.mqtt.durability.PacketFlows.take;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.runtime.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** Devices stay on their servers while the leader of the streams changes, in real time. */
@Tag("full")
class MqttLeaderChangeTest {

    private final List<RestartableServer> servers = new ArrayList<>();
    private int sent;

    @BeforeEach
    void start(@TempDir Path folder) {
        for (String name : List.of("S0", "S1", "S2")) {
            servers.add(RestartableServer.inRealTime(name, folder).mqtt("js_api_timeout: 15s"));
        }
        MqttClusterTest.startAll(servers);
    }

    @AfterEach
    void stop() {
        servers.forEach(RestartableServer::resume);
        servers.forEach(RestartableServer::closeClients);
        servers.forEach(RestartableServer::close);
    }

    @Test
    void shouldKeepDevicesConnectedAndMessagesInOrder() {
        servers.get(0).publish("creates/the/streams", 1, "");
        String first = leaderOf("$MQTT_msgs");
        servers.sort(Comparator.comparing(server -> server.name().equals(first)));
        MqttTestClient subscriber = servers.get(0).subscriber("subscriber", "t/#", 1);
        MqttTestClient publisher = servers.get(1).newSession(clean("publisher"));
        sendSome(publisher);

        servers.get(2).pause();
        sendSome(publisher);
        for (String stream : List.of("$MQTT_msgs", "$MQTT_rmsgs", "$MQTT_sess")) {
            Await.until("another leader", () -> !List.of("", first).contains(leaderOf(stream)));
        }
        servers.get(2).resume();
        sendSome(publisher);
        Await.success(() -> "a step-down", () -> {
            sendSome(publisher);
            return servers.get(0).api("STREAM.LEADER.STEPDOWN.$MQTT_msgs", "").required("success");
        });
        sendSome(publisher);

        IntStream.rangeClosed(1, sent).forEach(packetId -> publisher.expect(PUBACK, packetId));
        publisher.publish("t/end", "end", 1);
        assertThat(lastCopies(subscriber))
                .containsExactlyElementsOf(IntStream.rangeClosed(1, sent)
                        .mapToObj(Integer::toString)
                        .toList());
        assertThat(take(servers.get(0).subscriber("late", "t/state", 1), 1)).containsExactly(Integer.toString(sent));
    }

    @Test
    void shouldKeepABurstThatWaitsForSpaceOverAStepDown() {
        MqttTestClient subscriber = servers.get(0).subscriber("subscriber", "t/#", 1);
        ObjectNode config = (ObjectNode) servers.get(0).streamInfo("$MQTT_msgs").path("config");
        Await.success(
                () -> "the limit",
                () -> servers.get(0)
                        .api(
                                "STREAM.UPDATE.$MQTT_msgs",
                                config.put("max_msgs", 20).toString())
                        .required("config"));
        subscriber.disconnect();
        MqttTestClient publisher = servers.get(1).connect(MqttTestClient.V3, clean("publisher"), false);

        IntStream.rangeClosed(1, 500)
                .forEach(id ->
                        publisher.send(message("t/event", Integer.toString(id)).qos(1), id));
        Await.success(
                () -> "a step-down",
                () -> servers.get(0)
                        .api("STREAM.LEADER.STEPDOWN.$MQTT_msgs", "")
                        .required("success"));

        IntStream.rangeClosed(1, 500).forEach(id -> publisher.expect(PUBACK, id));
        publisher.publish("t/end", "end", 1);
        assertThat(List.copyOf(lastCopies(servers.get(0).resumeSession("subscriber"))))
                .endsWith("499", "500");
    }

    /** Every other one is retained, and so is the last. */
    private void sendSome(MqttTestClient publisher) {
        for (int i = 0; i < 5; i++) {
            publisher.send(message("t/event", Integer.toString(++sent)).qos(1), sent);
            publisher.send(message("t/state", Integer.toString(++sent)).qos(1).retain(), sent);
        }
    }

    private static Set<String> lastCopies(MqttTestClient subscriber) {
        Set<String> texts = new LinkedHashSet<>();
        while (true) {
            String text = take(subscriber, 1).get(0);
            if (text.equals("end")) {
                return texts;
            }
            texts.remove(text);
            texts.add(text);
        }
    }

    private String leaderOf(String stream) {
        return servers.get(0).streamInfo(stream).at("/cluster/leader").asString("");
    }
}
