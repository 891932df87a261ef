package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestProperty;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A subscriber ends with the newest value: what has waited in its session precedes the retained messages of a later SUBSCRIBE. */
@Tag("full")
class RetainedOrderTest extends MqttWire {

    private void goOfflineAndOnline(int times) {
        IntStream.range(0, times)
                .forEach(i -> publish(V3, message("plug", "offline").qos(1).retain()));
        publish(V3, message("plug", "online").retain());
    }

    private static byte[] subscribe(int packetId, String filter) {
        return new TestBytes().u16(packetId).string(filter).u8(1).toPacket(0x82);
    }

    @BothVersions
    void shouldSendTheBacklogOfAResumedSessionFirst(int version) {
        start("max_ack_pending: 2");
        subscribed(connect(version, kept("id")), "plug", 1).disconnect();
        goOfflineAndOnline(3);
        MqttTestClient dashboard = subscribed(connect(version, kept("id")), "plug", 1);
        publish(V3, message("plug", "later").qos(1));
        assertThat(Stream.generate(
                                () -> dashboard.acknowledge(dashboard.receive()).text())
                        .limit(5))
                .containsExactly("offline", "offline", "offline", "online", "later");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void shouldSendWhatWaitsForASlowClientFirst(int maxAckPending) {
        start("max_ack_pending: " + maxAckPending);
        MqttTestClient dashboard = subscribed(connect(V5, kept("id").with(TestProperty.RECEIVE_MAXIMUM, 1)), "plug", 1);
        publish(V3, message("plug", "first").qos(1));
        TestPacket first = dashboard.receive();
        goOfflineAndOnline(1);
        assertThat(dashboard.receive().retain())
                .as("QoS 0 needs no room in the window")
                .isFalse();
        subscribed(dashboard, "plug", 1).acknowledge(first);
        assertThat(dashboard.acknowledge(dashboard.receive()).text()).isEqualTo("offline");
        advanceUntil("the retained message", () -> !dashboard.ping().isEmpty());
        assertThat(dashboard.receive().text()).isEqualTo("online");
    }

    @Test
    void shouldHoldNothingBackForAFilterWithoutRetainedMessages() {
        publish(V3, message("unrelated", "x").retain());
        MqttTestClient worker = subscribed(connect(V5, kept("id").with(TestProperty.RECEIVE_MAXIMUM, 1)), "jobs", 1);
        publish(
                V3,
                message("jobs", "in work").qos(1),
                message("jobs", "waiting").qos(1));
        worker.receive();

        subscribed(worker, "responses/#", 0);
        publish(V3, message("responses/1", "response"));

        assertThat(worker.receive().text()).isEqualTo("response");
    }

    @Test
    void shouldPublishNoWillAfterADisconnectThatArrivesWithASubscribe() {
        MqttTestClient watcher = subscriber(V3, "will", 1);
        MqttTestClient client = connect(V3, kept("id").will(message("will", "x").qos(1)));

        client.send(new TestBytes().raw(subscribe(1, "a")).raw(hex("e000")).toArray());
        drop(client);

        connect(V3, kept("id"));
        assertThat(drain(watcher)).isEmpty();
    }

    @Test
    void shouldAnswerPacketsThatArriveTogetherInTheirOrder() {
        publish(V3, message("a", "A").retain(), message("b", "B").retain());
        MqttTestClient client = connect(V3, clean("id"));
        client.send(new TestBytes()
                .raw(subscribe(1, "a"))
                .raw(subscribe(2, "b"))
                .raw(subscribe(3, "c"))
                .raw(message("c", "C").toPacket(V3, 0))
                .toArray());
        List.of(1, 2, 3).forEach(packetId -> assertThat(client.next().id()).isEqualTo(packetId));
        assertThat(receive(client, 3)).extracting(TestPacket::text).containsExactly("A", "B", "C");
    }
}
