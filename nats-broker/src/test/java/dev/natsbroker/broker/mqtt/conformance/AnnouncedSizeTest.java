package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestProperty.MAXIMUM_PACKET_SIZE;
import static dev.natsbroker.broker.mqtt.TestProperty.MESSAGE_EXPIRY;
import static dev.natsbroker.broker.mqtt.TestProperty.USER_PROPERTY;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestPublish;
import io.nats.client.Message;
import io.nats.client.Subscription;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A version 5 client can rely on the Maximum Packet Size of its CONNACK. */
class AnnouncedSizeTest extends MqttWire {

    private static final int MAX_PAYLOAD = 100_000;
    private static final String LEAF_NODES = "leafnodes { listen: '127.0.0.1:-1' }";
    private static final String GROWING = "ü\n".repeat(1000);

    private void startWith(String block) {
        start(
                "",
                "server_name: S, max_payload: " + MAX_PAYLOAD,
                "accounts { A { jetstream: on, verified_sender: [a], users: [{user: a, password: pw}] } }",
                "no_auth_user: a",
                block);
    }

    private static int announcedTo(MqttTestClient client) {
        return (Integer) Objects.requireNonNull(client.connect(clean("")).property(MAXIMUM_PACKET_SIZE));
    }

    private static TestPublish ofSize(int size, UnaryOperator<TestPublish> details) {
        int excess = details.apply(message("a", new byte[size])).toPacket(V5, 1).length - size;
        TestPublish message = details.apply(message("a", new byte[size - excess]));
        assertThat(message.toPacket(V5, 1)).hasSize(size);
        return message;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", LEAF_NODES})
    @Tag("full")
    void shouldDeliverAndRetainAPacketOfThatSize(String block) {
        startWith(block);
        MqttTestClient subscriber = subscriber(V5, "a", 2);
        MqttTestClient publisher = open(V5);
        int size = announcedTo(publisher);

        publisher.publish(ofSize(size, plain -> plain));
        assertThat(subscriber.receive().payload()).hasSize(size - 8);
        for (int qos : List.of(0, 1, 2)) {
            TestPublish rich = ofSize(
                    size,
                    each -> each.qos(qos).retain().with(MESSAGE_EXPIRY, 60).with(USER_PROPERTY, entry("k", GROWING)));

            assertThat(publisher.publish(rich)).isZero();

            TestPacket live = subscriber.acknowledge(subscriber.receive());
            TestPacket retained = subscriber(V5, "a", 0).receive();
            assertThat(retained.payload()).isEqualTo(live.payload()).hasSizeGreaterThan(size - 4000);
            assertThat(retained.property(USER_PROPERTY)).isEqualTo(entry("k", GROWING));
        }
    }

    @Test
    void shouldKeepWithinMaxPayloadWhatALeafNodeMayGet() throws Exception {
        startWith(LEAF_NODES);
        Subscription nats = listen(nats(), "a");
        MqttTestClient publisher = open(V5);

        publisher.publish(ofSize(announcedTo(publisher), each -> each.qos(1).with(USER_PROPERTY, entry("k", GROWING))));

        Message received = next(nats);
        assertThat(received.getHeaders().serializedLength() + received.getData().length)
                .isLessThanOrEqualTo(MAX_PAYLOAD);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", LEAF_NODES})
    void shouldCloseForOneByteMore(String block) {
        startWith(block);
        MqttTestClient publisher = open(V5);

        publisher.send(
                Arrays.copyOf(ofSize(announcedTo(publisher) + 1, plain -> plain).toPacket(V5, 0), 4));

        assertClosed(publisher, 0x95);
    }

    @Test
    void shouldRefuseOnlyTheMessageWhosePropertiesOutgrowTheReserve() {
        startWith(LEAF_NODES);
        MqttTestClient publisher = connect(V5);
        TestPublish escaped = message("a", "x").with(USER_PROPERTY, entry("k", "\n".repeat(60_000)));

        assertThat(publisher.publish(escaped.qos(1))).isEqualTo(0x97);
        assertThat(publisher.publish(escaped.qos(2))).isEqualTo(0x97);
        assertThat(publisher.publish("a", "x", 1)).isZero();

        publisher.publish(escaped.qos(0));
        assertClosed(publisher, 0x95);
    }
}
