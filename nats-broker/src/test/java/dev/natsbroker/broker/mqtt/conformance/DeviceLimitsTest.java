package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestProperty.MESSAGE_EXPIRY;
import static dev.natsbroker.broker.mqtt.TestProperty.RESPONSE_TOPIC;
import static dev.natsbroker.broker.mqtt.TestProperty.SUBSCRIPTION_ID;
import static dev.natsbroker.broker.mqtt.TestProperty.USER_PROPERTY;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.conformance.LoopTurns;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestPacket.Type;
import dev.natsbroker.broker.mqtt.TestPublish;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.Seeds;
import io.nats.client.Connection;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Devices that send too much, too little or too often do not harm the others. */
@Tag("full")
class DeviceLimitsTest extends MqttWire {

    private static final int TOO_LARGE = 0x95;

    @BothVersions
    @Normative(v5 = "3.2.2-15")
    void shouldCloseAsSoonAsTooLargeAPacketIsAnnounced(int version) {
        MqttTestClient connected = connect(version);
        MqttTestClient stranger = open(version);

        connected.send(hex("30 ffffff7f"));
        stranger.send(hex("10 ffffff7f"));

        assertClosed(connected, TOO_LARGE);
        assertThat(stranger.awaitClose()).isEmpty();
    }

    @BothVersions
    void shouldCarryMessagesUpToMaxPayload(int version) {
        byte[] payload = new byte[(1 << 20) - 200];
        new Random(1).nextBytes(payload);
        MqttTestClient client = subscriber(version, "a", 2);

        for (int qos = 0; qos <= 2; qos++) {
            publish(version, message("a", payload).qos(qos).retain());

            assertThat(client.acknowledge(client.receive()).payload()).isEqualTo(payload);
        }
        assertThat(subscribed(client, "a", 1).receive().payload()).isEqualTo(payload);
    }

    @Test
    void shouldRefuseATopicOrFilterBeyondMaxControlLine() {
        MqttTestClient client = connect(V5);

        assertThat(client.subscribe(" ".repeat(2000), 1)).isEqualTo(0x8f);
        client.publish(" ".repeat(2000), "x", 0);

        assertClosed(client, 0x90);
    }

    @Test
    void shouldCloseAConnectionWhoseConnectNeverEnds() {
        MqttTestClient silent = open(V3);
        MqttTestClient partial = open(V3);
        partial.send(hex("1020 0004"));
        MqttTestClient other = connect(V3);

        advanceSeconds(61);

        assertThat(silent.awaitClose()).isEmpty();
        assertThat(partial.awaitClose()).isEmpty();
        assertThat(other.ping()).isEmpty();
    }

    @Test
    void shouldNotCountAPartOfAPacketForKeepAlive() {
        MqttTestClient client = connect(V5, clean("id").keepAlive(10));

        advanceSeconds(10);
        client.send(hex("307f 0001 61"));
        advanceSeconds(6);

        assertClosed(client, 0x8d);
    }

    @Test
    void shouldSlowDownTwoDevicesThatFightOverAnId() {
        MqttTestClient first = subscribed(connect(V5, kept("id")), "a", 1);
        MqttTestClient second = connect(V5, kept("id"));
        assertClosed(first, 0x8e);
        MqttTestClient third = open(V5);

        third.send(kept("id").toPacket(V5));
        publish(V5, message("a", "x").qos(1));
        assertThat(second.receive().text()).isEqualTo("x");
        advanceSeconds(1);

        assertThat(third.expect(Type.CONNACK).sessionPresent()).isTrue();
        assertClosed(second, 0x8e);
        assertThat(drainTexts(third)).containsExactly("x");
    }

    @Test
    void shouldLeaveNothingBehindOfAFloodOfConnects() throws Exception {
        Connection nats = nats();
        MqttTestClient other = subscriber(V3, "a", 0);
        byte[] subscribe = new TestBytes().u16(1).string("a").u8(1).toPacket(0x82);

        for (int i = 0; i < 300; i++) {
            try (MqttTestClient client = open(V3)) {
                client.send(new TestBytes()
                        .raw(clean("id" + i % 100).will(message("will", "x")).toPacket(V3))
                        .raw(subscribe)
                        .toArray());
            }
        }
        publish(V3, message("a", "x").qos(1));

        assertThat(other.receive().text()).isEqualTo("x");
        advanceUntil(
                "the end of the connections", () -> broker().view().clients().openCount() == 2);
        awaitNoSessionRecord(nats);
        assertThat(state(nats, "$MQTT_msgs").getConsumerCount()).isZero();
    }

    @BothVersions
    void shouldWriteNothingForACleanSessionWithQos0(int version) throws Exception {
        MqttTestClient client = subscriber(version, "a/#", 0);

        client.publish("a", "x", 0);
        client.receive();
        client.disconnect();

        Connection nats = nats();
        assertThat(nats.jetStreamManagement().getStreamNames())
                .isNotEmpty()
                .allMatch(stream -> state(nats, stream).getLastSequence() == 0);
    }

    @Test
    void shouldApplyMaxSubscriptions() {
        start("", "max_subscriptions: 2");
        MqttTestClient client = connect(V5);

        assertThat(client.subscribe(List.of("a", "b", "c", "a"), 1, new TestBytes())
                        .codes())
                .containsExactly(1, 1, 0x97, 1);
    }

    @Test
    @Normative(v3 = "4.8.0-2")
    void shouldNotAcknowledgeWhatCannotBeStored() {
        start(
                "",
                "accounts { A { jetstream: {max_file: 100000}, users: [{user: a, password: pw}] } }",
                "no_auth_user: a");
        subscribed(connect(V3, kept("absent")), "a", 1).disconnect();
        TestPublish large = message("a", new byte[200_000]).qos(1);
        MqttTestClient version3 = connect(V3);

        version3.send(large, 1);

        assertThat(version3.awaitClose()).isEmpty();
        assertThat(connect(V5).publish(large)).isEqualTo(0x97);
    }

    @BothVersions
    void shouldSurviveDamagedPackets(int version) {
        Random random = new Random(Seeds.chosen());
        MqttTestClient watcher = subscriber(V5, "#", 2);
        TestPublish rich = message("a/b", "x")
                .qos(2)
                .retain()
                .with(USER_PROPERTY, entry("k", "v"))
                .with(RESPONSE_TOPIC, "r")
                .with(MESSAGE_EXPIRY, 9);
        for (int i = 0; i < 150; i++) {
            byte[] packets = new TestBytes()
                    .raw(new TestBytes()
                            .u16(1)
                            .properties(version, SUBSCRIPTION_ID.of(1))
                            .string("a/+")
                            .u8(1)
                            .toPacket(0x82))
                    .raw(rich.toPacket(version, 2))
                    .raw(hex("6202 0002 4002 0001"))
                    .toArray();
            packets[random.nextInt(packets.length)] = (byte) random.nextInt(random.nextBoolean() ? 48 : 256);
            MqttTestClient client = connect(version);

            client.send(packets);
            client.close();
        }

        assertThat(drain(watcher)).isNotEmpty();
        Await.until(
                "the end of the connections", () -> broker().view().clients().openCount() == 1);
    }

    @BothVersions
    void shouldNotRememberOverlongNamesOfAStranger(int version) {
        String name = "x".repeat(60_000);

        assertRefused(version, clean(name), version == V3 ? 2 : 0x85);
        assertRefused(version, clean("id").login(name, "pw"), version == V3 ? 5 : NOT_AUTHORIZED);

        LoopTurns.await(broker());
        assertThat(broker().view().clients().closed())
                .hasSize(2)
                .noneMatch(each -> each.toString().contains(name));
    }

    @Test
    void shouldProcessAllThatAClientSendsJustBeforeItCloses() {
        MqttTestClient watcher = subscriber(V3, "#", 0);
        MqttTestClient client = subscribed(connect(V3, kept("id").will(message("will", "x"))), "b", 1);
        TestBytes packets = new TestBytes();
        IntStream.range(0, 30)
                .forEach(
                        i -> packets.raw(message("a", new byte[50_000]).retain().toPacket(V3, 0)));

        client.send(packets.raw(new TestBytes().u16(9).string("b").toPacket(0xa2))
                .raw(hex("e000"))
                .toArray());
        client.close();

        assertThat(receive(watcher, 30)).extracting(TestPacket::topic).containsOnly("a");
        Await.until("the end of the connection", () -> broker().view().clients().openCount() == 1);
        connect(V3, kept("id"));
        assertThat(drain(watcher)).isEmpty();
    }
}
