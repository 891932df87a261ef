package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestProperty.CONTENT_TYPE;
import static dev.natsbroker.broker.mqtt.TestProperty.CORRELATION_DATA;
import static dev.natsbroker.broker.mqtt.TestProperty.MAXIMUM_PACKET_SIZE;
import static dev.natsbroker.broker.mqtt.TestProperty.MESSAGE_EXPIRY;
import static dev.natsbroker.broker.mqtt.TestProperty.PAYLOAD_FORMAT;
import static dev.natsbroker.broker.mqtt.TestProperty.RESPONSE_TOPIC;
import static dev.natsbroker.broker.mqtt.TestProperty.TOPIC_ALIAS;
import static dev.natsbroker.broker.mqtt.TestProperty.TOPIC_ALIAS_MAXIMUM;
import static dev.natsbroker.broker.mqtt.TestProperty.USER_PROPERTY;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestPacket.Type;
import dev.natsbroker.broker.mqtt.TestProperty;
import dev.natsbroker.broker.mqtt.TestPublish;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The properties of a version 5 message on its way from one device to another. */
class PublishPropertiesTest extends MqttWire {

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    @Normative(v5 = "3.3.2-4 3.3.2-15..18 3.3.2-20")
    @Tag("full")
    void shouldForwardAndRetainPropertiesUnchanged(int qos) {
        Map<TestProperty, Object> single = Map.of(
                PAYLOAD_FORMAT,
                1,
                CONTENT_TYPE,
                " tëxt/%41; a=b ",
                RESPONSE_TOPIC,
                "/my reply.ü/%20",
                CORRELATION_DATA,
                "\0\r\n\u00ff");
        List<Object> pairs = List.of(
                entry("b", "1"),
                entry("a", "2"),
                entry("b", "1"),
                entry("", ""),
                entry("k: ü", " 100% "),
                entry("%41", "%0A"),
                entry("%", "%"),
                entry("Nats-Msg-Id", "1"),
                entry("Nmqtt-Pub", "2"),
                entry("Content-Type", "other"),
                entry("content-type", "x"));
        TestPublish sent = message("a", "x").qos(qos).retain();
        single.forEach(sent::with);
        pairs.forEach(pair -> sent.with(USER_PROPERTY, pair));
        MqttTestClient live = subscriber(V5, "a", 2);
        MqttTestClient old = subscriber(V3, "a", 2);

        publish(V5, sent);

        for (TestPacket received :
                List.of(live.receive(), subscriber(V5, "a", 2).receive())) {
            single.forEach(
                    (property, value) -> assertThat(received.property(property)).isEqualTo(value));
            assertThat(received.properties(USER_PROPERTY)).isEqualTo(pairs);
        }
        assertThat(old.receive().text()).isEqualTo("x");
    }

    @Test
    @Tag("full")
    void shouldTellEmptyPropertiesFromAbsentOnes() {
        MqttTestClient client = subscriber(V5, "a", 1);

        publish(
                V5,
                message("a", "").qos(1).with(CONTENT_TYPE, "").with(CORRELATION_DATA, ""),
                message("a", "").qos(1));

        TestPacket empty = client.receive();
        TestPacket absent = client.receive();
        assertThat(List.of(CONTENT_TYPE, CORRELATION_DATA)).allMatch(property -> "".equals(empty.property(property)));
        assertThat(TestProperty.values()).allMatch(property -> absent.property(property) == null);
    }

    @Test
    @Normative(v5 = "3.3.2-5..6")
    @Tag("full")
    void shouldDropExpiredMessagesAndForwardTheTimeLeft() {
        subscribed(connect(V5, kept("id")), "+", 1).disconnect();
        publish(
                V5,
                Stream.of(10, 100, -1)
                        .map(seconds ->
                                message("a" + seconds, "x").qos(1).retain().with(MESSAGE_EXPIRY, seconds))
                        .toArray(TestPublish[]::new));

        advanceSeconds(30);

        for (MqttTestClient client : List.of(connect(V5, kept("id")), subscriber(V5, "+", 1))) {
            assertThat(drain(client).stream().flatMap(each -> each.properties(MESSAGE_EXPIRY).stream()))
                    .containsExactlyInAnyOrder(70, -31);
        }
        assertThat(drain(subscriber(V3, "+", 0))).hasSize(2);
    }

    @Test
    @Normative(v5 = "4.3.3-7 4.3.3-13")
    void shouldCompleteQos2OfAMessageThatExpiresUnderWay() {
        MqttTestClient subscriber = subscribed(connect(V5, kept("id")), "a", 2);
        MqttTestClient publisher = connect(V5);
        publisher.send(message("a", "x").qos(2).with(MESSAGE_EXPIRY, 5), 1);
        publisher.expect(Type.PUBREC, 1);
        subscriber.receive();
        drop(subscriber);

        advanceSeconds(10);
        publisher.send(Type.PUBREL, 1);

        assertThat(publisher.expect(Type.PUBCOMP, 1).code()).isZero();
        assertThat(drainTexts(connect(V5, kept("id")))).containsExactly("x");
    }

    @Test
    @Normative(v5 = "3.1.2-26..27 3.3.2-11..12")
    @Tag("full")
    void shouldResolveEachAliasAndForwardNone() {
        MqttTestClient subscriber = subscriber(V5, "#", 0);
        MqttTestClient limited = subscribed(connect(V5, clean("id").with(TOPIC_ALIAS_MAXIMUM, 1)), "#", 0);
        MqttTestClient publisher = connect(V5);

        for (String prefix : List.of("a/", "replaced/")) {
            IntStream.rangeClosed(1, 64)
                    .forEach(alias -> publisher.publish(
                            message(prefix + alias, prefix + alias).with(TOPIC_ALIAS, alias)));
            IntStream.rangeClosed(1, 64)
                    .forEach(alias ->
                            publisher.publish(message("", prefix + alias).with(TOPIC_ALIAS, alias)));
        }

        assertThat(receive(subscriber, 256))
                .allMatch(each -> each.topic().equals(each.text()) && each.property(TOPIC_ALIAS) == null);
        assertThat(receive(limited, 256))
                .allSatisfy(each -> assertThat(each.properties(TOPIC_ALIAS)).isSubsetOf(1));
    }

    @Test
    @Normative(v5 = "3.3.2-7")
    void shouldForgetAliasesWithTheConnection() {
        MqttTestClient first = connect(V5, kept("id"));
        first.publish(message("a", "x").with(TOPIC_ALIAS, 1));
        first.disconnect();
        MqttTestClient second = connect(V5, kept("id"));

        second.publish(message("", "x").with(TOPIC_ALIAS, 1));

        assertClosed(second, PROTOCOL_ERROR);
    }

    @Test
    void shouldAssignAliasesUnlessThePacketWouldBeTooLarge() {
        MqttTestClient client =
                subscribed(connect(V5, clean("id").with(TOPIC_ALIAS_MAXIMUM, 1).with(MAXIMUM_PACKET_SIZE, 50)), "+", 0);

        publish(V5, message("a", new byte[44]), message("b", new byte[45]), message("c", "x"), message("c", "x"));

        assertThat(receive(client, 3))
                .extracting(TestPacket::topic, each -> each.properties(TOPIC_ALIAS))
                .containsExactly(tuple("a", List.of()), tuple("c", List.of(1)), tuple("", List.of(1)));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    @Tag("full")
    void shouldDeliverAMessageWithExpiry0ToConnectedClientsOnly(int qos) {
        subscribed(connect(V5, kept("absent")), "a", 1).disconnect();
        MqttTestClient client = subscriber(V5, "a", 1);

        publish(V5, message("a", "x").qos(qos).with(MESSAGE_EXPIRY, 0));

        assertThat(drainTexts(client)).containsExactly("x");
        advanceSeconds(1);
        assertThat(drain(connect(V5, kept("absent")))).isEmpty();
    }
}
