package dev.natsbroker.broker.mqtt.durability;

import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestPacket.Type.PUBREL;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static dev.natsbroker.broker.mqtt.durability.PacketFlows.take;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.monitoring.jetstream.JetStreamProblems;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestProperty;
import dev.natsbroker.broker.mqtt.durability.RestartableServer.Ending;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.Sweep;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Devices on three servers in real time. */
@Tag("full")
class MqttClusterTest {

    private static final String USERS =
            ", no_auth_user: a, authorization { users: [{user: a, password: a}, {user: b, password: b}] }";

    private final List<RestartableServer> servers = new ArrayList<>();

    @BeforeEach
    void start(@TempDir Path folder) {
        List.of("S0", "S1", "S2").forEach(name -> servers.add(RestartableServer.inRealTime(name, folder)));
        startAll(servers);
    }

    static void startAll(List<RestartableServer> servers) {
        StringJoiner routes = new StringJoiner(",");
        for (RestartableServer server : servers) {
            server.with("cluster { name: C, listen: '127.0.0.1:-1', pool_size: -1, routes: [" + routes + "] }" + USERS)
                    .start();
            routes.add("'" + server.broker().clusterUri() + "'");
        }
        Await.until(
                "a healthy cluster",
                () -> servers.stream()
                        .map(server -> server.broker().view())
                        .allMatch(view -> view.servers().routes(false).size() == 2
                                && JetStreamProblems.describe(view.jetStream()).isEmpty()));
    }

    @AfterEach
    void stop() {
        servers.forEach(RestartableServer::resume);
        // The last server has no quorum, and would wait in vain to store its sessions.
        servers.forEach(RestartableServer::closeClients);
        servers.forEach(RestartableServer::close);
    }

    @Test
    void shouldCarryAPacketOfTheAnnouncedSizeToTheOtherServers() {
        MqttTestClient subscriber = servers.get(1).subscriber("subscriber", "a", 1);
        MqttTestClient camera = servers.get(0).open(MqttTestClient.V5);
        int size = (Integer)
                Objects.requireNonNull(camera.connect(clean("camera")).property(TestProperty.MAXIMUM_PACKET_SIZE));
        byte[] payload = new byte[2 * size - message("a", new byte[size]).qos(1).toPacket(MqttTestClient.V5, 1).length];

        assertThat(camera.publish(message("a", payload).qos(1).retain())).isZero();

        assertThat(subscriber.receive().payload()).isEqualTo(payload);
        assertThat(servers.get(2).subscriber("late", "a", 1).receive().payload())
                .isEqualTo(payload);
    }

    @Test
    void shouldTakeOverASessionFromAnotherServer() {
        MqttTestClient watcher = servers.get(2).subscriber("watcher", "will", 1);
        MqttTestClient first = servers.get(0)
                .newSession(kept("device").will(message("will", "gone").qos(1)));
        MqttTestClient withoutRecord = servers.get(0).newSession(clean("plain"));
        first.subscribe("a", 2);
        servers.get(2).publish("a", 2, "1", "2");
        int released = PacketFlows.receiveWithoutCompletion(first);
        TestPacket unacknowledged = first.receive();

        MqttTestClient second = servers.get(1).resumeSession("device");
        servers.get(1).newSession(clean("plain"));

        assertThat(first.awaitClose()).extracting(TestPacket::code).containsExactly(0x8e);
        assertThat(withoutRecord.awaitClose()).extracting(TestPacket::code).containsExactly(0x8e);
        second.expect(PUBREL, released);
        PacketFlows.expectAgain(second, unacknowledged);
        assertThat(take(watcher, 1)).containsExactly("gone");
        servers.get(0).publish("will", 1, "end");
        assertThat(take(watcher, 1)).containsExactly("end");
    }

    @Test
    void shouldLimitAQueueUnderEachLeader() {
        servers.forEach(server -> server.mqtt("max_queued_messages: 2").reload());
        MqttTestClient device = servers.get(0).subscriber("device", "a", 2);
        servers.get(1).publish("a", 2, "1");
        TestPacket unacknowledged = device.receive();
        device.disconnect();
        String consumer = servers.get(0).consumers("$MQTT_msgs").get(0);
        Await.until("the leader to notice", () -> {
            JsonNode info = servers.get(0).api("CONSUMER.INFO.$MQTT_msgs." + consumer, "");
            return info.has("config") && !info.path("push_bound").asBoolean(false);
        });
        servers.get(1).publish("a", 1, "2", "3", "4", "5", "6");
        Await.until("the drops", () -> servers.get(0).messages("$MQTT_msgs") == 3);

        String leader = leaderOf("$MQTT_msgs");
        servers.sort(Comparator.comparing(server -> server.name().equals(leader)));
        servers.get(2).close();
        RestartableServer survivor = servers.get(0);
        for (String stream : List.of("$MQTT_msgs", "$MQTT_sess", "$MQTT_rmsgs")) {
            Await.until("another leader", () -> !List.of("", leader).contains(leaderOf(stream)));
        }
        survivor.publish("a", 2, "7");

        Await.until("the next drop", () -> survivor.messages("$MQTT_msgs") == 3);
        MqttTestClient back = survivor.resumeSession("device");
        PacketFlows.expectAgain(back, unacknowledged);
        assertThat(take(back, 2)).containsExactly("6", "7");
    }

    @Test
    void shouldKeepALargeSessionForItsUserOnAllServers() {
        MqttTestClient first = servers.get(0).newSession(kept("device"));
        MqttTestClient withoutRecord = servers.get(0).newSession(clean("plain"));
        List<String> filters = IntStream.range(0, 4000)
                .mapToObj(i -> "home/floor/room/device/" + i + "/#")
                .toList();
        assertThat(first.subscribe(filters, 1, new TestBytes()).codes()).containsOnly(1);

        assertThat(servers.get(1)
                        .open(5)
                        .connect(clean("device").login("b", "b"))
                        .code())
                .isEqualTo(0x87);
        servers.get(1).newSession(clean("plain").login("b", "b")).disconnect();
        servers.get(1).publish("home/floor/room/device/7", 1, "1");
        TestPacket unacknowledged = first.receive();
        assertThat(withoutRecord.ping()).isEmpty();

        MqttTestClient second = servers.get(2).resumeSession("device");
        PacketFlows.expectAgain(second, unacknowledged);
        servers.get(1).publish("home/floor/room/device/3999/state", 1, "2");
        assertThat(take(second, 1)).containsExactly("2");
    }

    @Test
    void shouldShareASubscriptionAcrossServers() {
        MqttTestClient failing = servers.get(0).subscriber("failing", "$share/g/jobs", 1);
        MqttTestClient working = servers.get(1).subscriber("working", "$share/g/jobs", 1);
        String[] jobs = IntStream.range(0, 40).mapToObj(Integer::toString).toArray(String[]::new);

        servers.get(2).publish("jobs", 1, jobs);
        failing.close();

        assertThat(take(working, jobs.length)).containsExactlyInAnyOrder(jobs);
        servers.get(2).awaitEmpty("$MQTT_msgs");
    }

    @Test
    void shouldGoOnWithoutTheServerThatHadTheDeviceAndTheLeader() {
        servers.get(0).publish(message("state", "retained").qos(1).retain());
        String leader = leaderOf("$MQTT_msgs");
        servers.sort(Comparator.comparing(server -> server.name().equals(leader)));
        RestartableServer survivor = servers.get(0);
        RestartableServer lost = servers.get(2);
        MqttTestClient bystander = survivor.subscriber("bystander", "a", 2);
        MqttTestClient watcher = survivor.subscriber("watcher", "will", 1);
        lost.newSession(clean("sensor").will(message("will", "gone").qos(1)));
        MqttTestClient device = lost.subscriber("device", "a", 2);
        PacketFlows.publishWithoutRelease(device, message("a", "1"), 9);
        TestPacket unacknowledged = device.receive();

        lost.pause();
        for (String stream : List.of("$MQTT_msgs", "$MQTT_sess", "$MQTT_rmsgs")) {
            Await.until("another leader", () -> !List.of("", leader).contains(leaderOf(stream)));
        }

        MqttTestClient back = survivor.resumeSession("device");
        PacketFlows.expectAgain(back, unacknowledged);
        PacketFlows.publishWithoutRelease(back, message("a", "1").dup(), 9);
        PacketFlows.release(back, 9);
        survivor.publish("a", 2, "2");
        assertThat(take(back, 1)).containsExactly("2");
        assertThat(take(bystander, 2)).containsExactly("1", "2");
        assertThat(take(survivor.subscriber("late", "state", 1), 1)).containsExactly("retained");
        assertThat(take(watcher, 1)).containsExactly("gone");

        lost.resume();
        device.awaitClose();
        survivor.publish("a", 2, "3");
        assertThat(take(back, 1)).containsExactly("3");
    }

    @Sweep(1)
    void shouldLoseNothingWhileDevicesMoveAndAllServersLosePower(long seed) {
        Random random = new Random(seed);

        new SessionModel(random, () -> servers.get(random.nextInt(servers.size()))).run(1, 150, () -> {
            servers.forEach(RestartableServer::pause);
            servers.forEach(server -> server.disk().image(true));
            servers.forEach(RestartableServer::closeClients);
            servers.forEach(RestartableServer::resume);
            servers.forEach(server -> server.end(Ending.POWER_CUT));
            startAll(servers);
            return "power cut";
        });
    }

    private String leaderOf(String stream) {
        return servers.get(0).streamInfo(stream).at("/cluster/leader").asString("");
    }
}
