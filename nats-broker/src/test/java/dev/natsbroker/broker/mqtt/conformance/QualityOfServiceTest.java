package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestProperty.MAXIMUM_PACKET_SIZE;
import static dev.natsbroker.broker.mqtt.TestProperty.REASON_STRING;
import static dev.natsbroker.broker.mqtt.TestProperty.RECEIVE_MAXIMUM;
import static dev.natsbroker.broker.mqtt.TestProperty.REQUEST_PROBLEM_INFORMATION;
import static dev.natsbroker.broker.mqtt.TestProperty.USER_PROPERTY;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import dev.natsbroker.broker.mqtt.TestConnect;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestPacket.Type;
import dev.natsbroker.broker.mqtt.TestPublish;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Acknowledgements, order and flow control. */
@Tag("full")
class QualityOfServiceTest extends MqttWire {

    @BothVersions
    @Normative(
            v3 = "2.3.1-5..6 3.3.4-1 3.8.4-6 4.3.1-1",
            v5 = "2.2.1-2 2.2.1-5 3.3.4-1 3.8.4-8 4.3.1-1 4.3.2-2 4.3.3-2")
    void shouldDeliverOnceWithTheLowerQos(int version) {
        List<MqttTestClient> subscribers =
                Stream.of(0, 1, 2).map(qos -> subscriber(version, "a", qos)).toList();

        publish(
                version,
                message("a", "0"),
                message("a", "1").qos(1),
                message("a", "2").qos(2));

        for (int granted = 0; granted <= 2; granted++) {
            assertThat(drain(subscribers.get(granted)))
                    .noneMatch(TestPacket::dup)
                    .extracting(TestPacket::text, TestPacket::qos)
                    .containsExactlyInAnyOrder(tuple("0", 0), tuple("1", Math.min(1, granted)), tuple("2", granted));
        }
    }

    @BothVersions
    @Normative(v3 = "3.3.1-3 4.3.2-2", v5 = "3.3.1-3 4.3.2-4..5")
    void shouldTakeAnAcknowledgedIdAsANewMessage(int version) {
        MqttTestClient subscriber = subscriber(version, "a", 1);
        MqttTestClient publisher = connect(version);

        for (int i = 0; i < 2; i++) {
            publisher.send(message("a", "x").qos(1).dup(), 0xffff);
            publisher.expect(Type.PUBACK, 0xffff);
        }

        assertThat(drain(subscriber)).hasSize(2).noneMatch(TestPacket::dup);
    }

    @BothVersions
    @Normative(v3 = "4.3.3-2", v5 = "4.3.3-8 4.3.3-10..12")
    void shouldPassOnQos2OnceUntilItsIdIsReleased(int version) {
        List<MqttTestClient> subscribers = List.of(subscriber(version, "a", 0), subscriber(version, "a", 2));
        for (String text : List.of("first", "second")) {
            MqttTestClient publisher = connect(version, kept("id"));
            publisher.send(message("a", text).qos(2), 7);
            publisher.send(message("a", text).qos(2).dup(), 7);
            publisher.expect(Type.PUBREC, 7);
            publisher.expect(Type.PUBREC, 7);
            drop(publisher);

            publisher = connect(version, kept("id"));
            publisher.send(message("a", text).qos(2).dup(), 7);
            publisher.expect(Type.PUBREC, 7);
            publisher.send(Type.PUBREL, 7);
            assertThat(publisher.expect(Type.PUBCOMP, 7).code()).isZero();
            publisher.disconnect();
        }

        assertThat(subscribers)
                .allSatisfy(client -> assertThat(drainTexts(client)).containsExactly("first", "second"));
    }

    @BothVersions
    void shouldForgetUnreleasedIdsWithTheirSession(int version) {
        MqttTestClient subscriber = subscriber(version, "a", 2);

        for (TestConnect connect : List.of(kept("id"), clean("id"), clean("id"), kept("id"))) {
            MqttTestClient publisher = connect(version, connect);
            publisher.send(message("a", "x").qos(2), 7);
            publisher.expect(Type.PUBREC, 7);
            drop(publisher);
        }

        assertThat(drain(subscriber)).hasSize(4);
    }

    @BothVersions
    @Normative(v5 = "3.6.2-1 3.7.2-1")
    void shouldTolerateAcknowledgementsOfUnknownIds(int version) {
        MqttTestClient client = connect(version);

        List.of(Type.PUBACK, Type.PUBCOMP, Type.PUBREC, Type.PUBREL).forEach(type -> client.send(type, 9));

        assertThat(client.expect(Type.PUBREL, 9).code()).isIn(0, 0x92);
        assertThat(client.expect(Type.PUBCOMP, 9).code()).isIn(0, 0x92);
        assertThat(client.ping()).isEmpty();
    }

    @BothVersions
    @Normative(v3 = "2.3.1-4 4.6.0-2..6", v5 = "2.2.1-4 4.3.2-1 4.3.3-1 4.6.0-5..6")
    void shouldKeepTheOrderOfMessagesAndAcknowledgements(int version) {
        List<Integer> numbers = IntStream.rangeClosed(1, 100).boxed().toList();
        for (int qos = 1; qos <= 2; qos++) {
            MqttTestClient subscriber = subscriber(version, "a" + qos, qos);
            MqttTestClient publisher = connect(version);

            for (int number : numbers) {
                TestPublish message = message("a" + qos, "" + number).qos(qos);
                publisher.send(number % 3 == 0 ? message.retain() : message, number);
            }

            assertThat(publisher.ping()).extracting(TestPacket::id).isEqualTo(numbers);
            List<TestPacket> received = receive(subscriber, numbers.size());
            assertThat(received)
                    .extracting(each -> Integer.valueOf(each.text()))
                    .isEqualTo(numbers);
            assertThat(received).extracting(TestPacket::id).doesNotHaveDuplicates();
            if (qos == 2) {
                received.forEach(each -> subscriber.send(Type.PUBREC, each.id()));
                received.forEach(
                        each -> assertThat(subscriber.expect(Type.PUBREL).id()).isEqualTo(each.id()));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @Normative(v5 = "3.3.4-9..10 4.9.0-1..3")
    void shouldRespectTheReceiveMaximum(int qos) {
        publish(V5, message("a", "0").qos(qos).retain());
        MqttTestClient client = subscribed(connect(V5, clean("id").with(RECEIVE_MAXIMUM, 2)), "a", qos);
        publish(
                V5,
                message("a", "1").qos(qos),
                message("a", "2").qos(qos),
                message("a", "3").qos(qos));
        List<TestPacket> window = receive(client, 2);

        for (int i = 0; i < 2; i++) {
            subscribed(client, "b" + i, 1).publish("c", "x", 2);
            assertThat(client.ping()).isEmpty();

            client.acknowledge(window.get(i));
            assertThat(client.receive().text()).isEqualTo("" + (i + 2));
        }
    }

    @Test
    void shouldRespectALowerReceiveMaximumAfterAReconnect() {
        MqttTestClient first = subscribed(connect(V5, kept("id")), "a", 1);
        publish(
                V5,
                message("a", "1").qos(1),
                message("a", "2").qos(1),
                message("a", "3").qos(1));
        receive(first, 3);
        drop(first);

        MqttTestClient second = connect(V5, kept("id").with(RECEIVE_MAXIMUM, 1));

        TestPacket resent = second.receive();
        second.publish("b", "x", 1);
        assertThat(second.ping()).isEmpty();
        second.acknowledge(resent);
        assertThat(drainTexts(second)).containsExactly("2", "3");
    }

    @Test
    @Normative(v5 = "4.4.0-2")
    void shouldNotResendWhatTheClientHasRejected() {
        MqttTestClient client = subscribed(connect(V5, kept("id").with(RECEIVE_MAXIMUM, 1)), "a", 2);
        publish(V5, message("a", "2").qos(2), message("a", "1").qos(1));

        client.send(Type.PUBREC, new TestBytes().u16(client.receive().id()).u8(0x80));
        client.send(
                Type.PUBACK,
                new TestBytes().u16(client.receive().id()).u8(0x80).properties(V5, REASON_STRING.of("no")));

        assertThat(client.ping()).isEmpty();
        client.disconnect();
        assertThat(drain(connect(V5, kept("id")))).isEmpty();
    }

    @Test
    @Normative(v5 = "3.1.2-24..25")
    void shouldSkipMessagesBeyondTheMaximumPacketSize() {
        publish(V5, message("a", "x".repeat(100)).qos(1).retain());
        MqttTestClient client =
                subscribed(connect(V5, kept("id").with(MAXIMUM_PACKET_SIZE, 50).with(RECEIVE_MAXIMUM, 1)), "a", 1);

        publish(
                V5,
                message("a", new byte[45]),
                message("a", new byte[44]),
                message("a", new byte[43]).qos(1),
                message("a", new byte[42]).qos(1));

        assertThat(drain(client)).extracting(each -> each.payload().length).containsExactlyInAnyOrder(44, 42);
        client.disconnect();
        assertThat(drain(connect(V5, kept("id")))).isEmpty();
    }

    @Test
    @Normative(v5 = "3.1.2-29 3.4.2-1..3 3.5.2-1..3 3.6.2-2..3 3.7.2-2..3 3.9.2-1..2 3.11.2-1..2 4.3.3-9")
    void shouldRejectByReasonCodeAlone() {
        MqttTestClient client =
                connect(V5, clean("id").with(REQUEST_PROBLEM_INFORMATION, 0).with(MAXIMUM_PACKET_SIZE, 20));

        client.send(message("$MQTT/a", "x").qos(1), 1);
        client.send(message("$MQTT/a", "x").qos(2), 2);
        client.send(Type.PUBREC, 3);
        client.send(Type.PUBREL, 4);
        List<TestPacket> responses = List.of(
                client.expect(Type.PUBACK),
                client.expect(Type.PUBREC),
                client.subscribe(List.of("$MQTT/#"), 1, new TestBytes()),
                client.unsubscribe("a"),
                client.expect(Type.PUBREL),
                client.expect(Type.PUBCOMP));

        assertThat(responses)
                .allMatch(each -> each.property(REASON_STRING) == null && each.property(USER_PROPERTY) == null)
                .extracting(TestPacket::code)
                .startsWith(NOT_AUTHORIZED, NOT_AUTHORIZED, NOT_AUTHORIZED, 0x11);
        subscribed(client, "a", 0).send(message("a", "new").qos(2), 2);
        assertThat(client.receive().text()).isEqualTo("new");
    }
}
