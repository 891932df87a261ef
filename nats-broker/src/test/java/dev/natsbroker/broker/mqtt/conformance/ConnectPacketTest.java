package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestProperty.ASSIGNED_CLIENT_ID;
import static dev.natsbroker.broker.mqtt.TestProperty.AUTHENTICATION_METHOD;
import static dev.natsbroker.broker.mqtt.TestProperty.MAXIMUM_PACKET_SIZE;
import static dev.natsbroker.broker.mqtt.TestProperty.MAXIMUM_QOS;
import static dev.natsbroker.broker.mqtt.TestProperty.REASON_STRING;
import static dev.natsbroker.broker.mqtt.TestProperty.RECEIVE_MAXIMUM;
import static dev.natsbroker.broker.mqtt.TestProperty.RESPONSE_INFORMATION;
import static dev.natsbroker.broker.mqtt.TestProperty.SERVER_KEEP_ALIVE;
import static dev.natsbroker.broker.mqtt.TestProperty.TOPIC_ALIAS;
import static dev.natsbroker.broker.mqtt.TestProperty.TOPIC_ALIAS_MAXIMUM;
import static dev.natsbroker.broker.mqtt.TestProperty.USER_PROPERTY;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.conformance.LoopTurns;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestPacket.Type;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** CONNECT, CONNACK and keep-alive. */
@Tag("full")
class ConnectPacketTest extends MqttWire {

    private static final String USERS = "authorization { users: [{user: zoë, password: pw}] }";

    @BothVersions
    @Normative(
            v3 = "3.1.3-5 3.1.4-4 3.2.0-1 3.12.4-1 7.1.1-1",
            v5 = "3.1.3-5 3.1.4-5 3.2.0-1..2 3.2.2-1 3.12.4-1 4.2.0-1")
    void shouldAcceptAnyClientIdAndKeepThemApart(int version) {
        List<MqttTestClient> clients = Stream.of(
                        "a", "A", "0123456789abcdefghijXYZ", "a b", "a.b", "*", ">", "a/b:ü", "\"\\", "x".repeat(300))
                .map(id -> connect(version, kept(id)))
                .toList();

        assertThat(clients).allSatisfy(client -> assertThat(client.ping()).isEmpty());
    }

    @BothVersions
    @Normative(v3 = "3.1.3-6", v5 = "3.1.3-6")
    void shouldKeepClientsWithoutIdApart(int version) {
        MqttTestClient first = subscribed(connect(version, clean("")), "a", 1);

        connect(version, clean("")).publish("a", "x", 1);

        assertThat(first.receive().text()).isEqualTo("x");
    }

    @Test
    @Normative(v3 = "3.1.3-7..9")
    void shouldRefuseAKeptSessionWithoutIdInVersion3() {
        assertRefused(V3, kept(""), 2);
    }

    @Test
    @Normative(v5 = "3.1.3-7 3.2.2-16")
    void shouldAssignAnIdThatNamesTheSession() {
        MqttTestClient client = open(V5);
        String id = (String) Objects.requireNonNull(client.connect(kept("")).property(ASSIGNED_CLIENT_ID));
        client.disconnect();

        assertThat(open(V5).connect(kept("")).property(ASSIGNED_CLIENT_ID))
                .isNotNull()
                .isNotEqualTo(id);
        assertThat(open(V5).connect(kept(id)).sessionPresent()).isTrue();
    }

    @Test
    @Normative(v3 = "3.1.2-2", v5 = "3.1.2-2")
    void shouldRefuseOtherProtocolLevels() {
        for (byte[] connect : List.of(
                connectWith("MQTT", 3), connectWith("MQTT", 6), connectWith("MQTT", 0x85), connectWith("MQIsdp", 4))) {
            MqttTestClient client = open(V3);

            client.send(connect);

            assertThat(client.awaitClose()).extracting(TestPacket::code).containsExactly(1);
        }
    }

    private static byte[] connectWith(String protocol, int level) {
        return new TestBytes()
                .string(protocol)
                .u8(level)
                .u8(2)
                .u16(0)
                .string("a")
                .toPacket(0x10);
    }

    @BothVersions
    @Normative(v3 = "3.1.3-1", v5 = "3.1.3-1")
    void shouldReadAllFieldsOfAConnectThatComesByteByByte(int version) {
        start("", USERS);
        MqttTestClient watcher = subscribed(connect(version, clean("w").login("zoë", "pw")), "will", 0);
        MqttTestClient client = open(version);

        for (byte each : clean("a")
                .will(message("will", "x".repeat(130)))
                .login("zoë", "pw")
                .toPacket(version)) {
            client.send(new byte[] {each});
            LoopTurns.await(broker());
        }

        assertThat(client.next().code()).isZero();
        drop(client);
        assertThat(watcher.receive().text()).hasSize(130);
    }

    @BothVersions
    void shouldProcessPacketsThatDoNotWaitForConnAck(int version) {
        MqttTestClient watcher = subscriber(version, "a", 1);
        MqttTestClient client = open(version);

        client.send(new TestBytes()
                .raw(clean("a").will(message("a", "will")).toPacket(version))
                .raw(message("a", "x").qos(1).toPacket(version, 1))
                .raw(hex("e000"))
                .toArray());

        assertThat(client.awaitClose().get(0).type()).isEqualTo(Type.CONNACK);
        assertThat(watcher.receive().text()).isEqualTo("x");
        assertThat(drain(watcher)).isEmpty();
    }

    @BothVersions
    @Normative(v3 = "3.1.4-5 3.2.2-4..5", v5 = "3.1.4-2 3.1.4-6 3.2.2-6..8 3.14.0-1 4.13.2-1")
    void shouldLetARefusedClientChangeNothing(int version) {
        start("", USERS);
        MqttTestClient owner = subscribed(connect(version, kept("id").login("zoë", "pw")), "#", 0);
        MqttTestClient refused = open(version);

        refused.send(new TestBytes()
                .raw(kept("id").will(message("will", "x")).login("zoë", "wrong").toPacket(version))
                .raw(message("a", "x").toPacket(version, 0))
                .toArray());

        assertThat(refused.next().code()).isIn(version == V3 ? List.of(5) : List.of(0x86, NOT_AUTHORIZED));
        assertThat(refused.awaitClose()).isEmpty();
        assertThat(drain(owner)).isEmpty();
    }

    @BothVersions
    @Normative(v3 = "3.1.2-24", v5 = "3.1.2-22 3.2.2-22")
    void shouldCloseAfterOneAndAHalfKeepAlives(int version) {
        MqttTestClient watcher = subscriber(version, "will", 0);
        MqttTestClient client = connect(version, clean("a").keepAlive(10).will(message("will", "gone")));

        for (int i = 0; i < 3; i++) {
            advanceSeconds(14);
            assertThat(client.ping()).isEmpty();
        }
        advanceSeconds(16);

        assertClosed(client, 0x8d);
        assertThat(watcher.receive().text()).isEqualTo("gone");
    }

    @Test
    @Normative(v5 = "3.1.2-28 4.12.0-6")
    void shouldAnnounceItsLimitsAndNothingUnasked() {
        start("max_ack_pending: 7", "max_payload: 5000");

        TestPacket connAck = open(V5).connect(clean("a"));

        assertThat(connAck.property(RECEIVE_MAXIMUM)).isEqualTo(7);
        assertThat(connAck.property(MAXIMUM_PACKET_SIZE)).isEqualTo(5000);
        assertThat(connAck.property(TOPIC_ALIAS_MAXIMUM)).isEqualTo(64);
        assertThat(List.of(
                        RESPONSE_INFORMATION,
                        AUTHENTICATION_METHOD,
                        SERVER_KEEP_ALIVE,
                        MAXIMUM_QOS,
                        ASSIGNED_CLIENT_ID))
                .allMatch(property -> connAck.property(property) == null);
    }

    @Test
    @Normative(v5 = "4.12.0-1 4.12.0-4")
    void shouldRefuseEnhancedAuthentication() {
        assertRefused(V5, clean("a").with(AUTHENTICATION_METHOD, "SCRAM-SHA-1"), 0x8c);
    }

    @Test
    @Normative(v5 = "3.2.2-19..20 3.14.2-3..4")
    void shouldLeaveOutAnExplanationThatIsTooLargeForTheClient() {
        MqttTestClient client = connect(V5, clean("a").with(MAXIMUM_PACKET_SIZE, 20));

        client.send(message("a", "").with(TOPIC_ALIAS, 0), 0);
        TestPacket refusal =
                open(V5).connect(clean("b").with(MAXIMUM_PACKET_SIZE, 8).with(AUTHENTICATION_METHOD, "x"));

        for (TestPacket packet : List.of(client.expect(Type.DISCONNECT), refusal)) {
            assertThat(packet.property(REASON_STRING)).isNull();
            assertThat(packet.property(USER_PROPERTY)).isNull();
        }
    }

    @Test
    void shouldRefuseAClientForWhichConnAckIsTooLarge() {
        assertRefused(V5, clean("a").with(MAXIMUM_PACKET_SIZE, 8), 0x95);
    }
}
