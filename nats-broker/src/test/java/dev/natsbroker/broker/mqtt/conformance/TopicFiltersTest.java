package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestProperty.RECEIVE_MAXIMUM;
import static dev.natsbroker.broker.mqtt.TestProperty.SUBSCRIPTION_ID;
import static dev.natsbroker.broker.mqtt.TestProperty.USER_PROPERTY;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestPacket.Type;
import dev.natsbroker.broker.mqtt.TestPublish;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** SUBSCRIBE, UNSUBSCRIBE, and which topics a filter matches. */
@Tag("full")
class TopicFiltersTest extends MqttWire {

    private static final List<String> TOPICS = List.of(
            "a",
            "A",
            "a/b",
            "a/b/c",
            "a/",
            "/a",
            "/",
            "//",
            "a//b",
            "a.b",
            "a/./b",
            ".",
            "./.",
            "a b",
            "a%20b",
            "a/%20b",
            "a.%20b",
            "a. b",
            " ",
            "a/*",
            "a/>",
            "*",
            ">",
            "a/%2A",
            "a*",
            "\uFEFFa",
            "\u00e9",
            "e\u0301",
            "a/\uD83D\uDE00",
            "$a",
            "$a/b",
            "a/$b");
    private static final List<String> WILDCARDS =
            List.of("#", "+", "+/+", "/+", "+/", "a/#", "a/+", "a/+/#", "+/#", "/#", "+/b", "a/+/b", "$a/#", "$a/+");

    @ParameterizedTest
    @CsvSource({"4, 0", "5, 1"})
    @Normative(v3 = "1.5.3-3 3.3.2-3 4.7.2-1 4.7.3-4", v5 = "1.5.4-3 3.3.2-3 4.7.2-1 4.7.3-4")
    void shouldMatchLiveAndRetainedMessagesLevelByLevel(int version, int qos) {
        Map<String, MqttTestClient> subscribers = new HashMap<>();
        Stream.concat(TOPICS.stream(), WILDCARDS.stream())
                .forEach(filter -> subscribers.put(filter, subscriber(version, filter, qos)));

        publish(
                version,
                TOPICS.stream()
                        .map(topic -> message(topic, "x").qos(qos).retain())
                        .toArray(TestPublish[]::new));

        subscribers.forEach((filter, client) -> {
            List<String> expected =
                    TOPICS.stream().filter(topic -> matches(filter, topic)).toList();
            assertThat(drain(client))
                    .as("live for %s", filter)
                    .extracting(TestPacket::topic)
                    .isEqualTo(expected);
            assertThat(drain(subscribed(client, filter, qos)))
                    .as("retained for %s", filter)
                    .extracting(TestPacket::topic)
                    .containsExactlyInAnyOrderElementsOf(expected);
        });
    }

    private static boolean matches(String filter, String topic) {
        String pattern = Pattern.quote(filter)
                .replace("+", "\\E[^/]*\\Q")
                .replace("/#", "\\E(/.*)?\\Q")
                .replace("#", "\\E.*\\Q");
        return topic.startsWith("$") == filter.startsWith("$") && topic.matches(pattern);
    }

    @BothVersions
    @Normative(v3 = "2.3.1-7 3.8.4-1..2 3.8.4-4..5 3.9.3-1..2", v5 = "2.2.1-6 3.8.4-1..2 3.8.4-5..7 3.9.3-1..2")
    void shouldAcknowledgeEachFilterInOrder(int version) {
        MqttTestClient client = connect(version);

        client.send(
                Type.SUBSCRIBE,
                new TestBytes()
                        .u16(0xabcd)
                        .properties(version, USER_PROPERTY.of(entry("k", "v")))
                        .string("a")
                        .u8(2)
                        .string("$MQTT/#")
                        .u8(1)
                        .string("b")
                        .u8(0)
                        .string("a")
                        .u8(1));

        assertThat(client.expect(Type.SUBACK, 0xabcd).codes())
                .containsExactly(2, version == V3 ? 0x80 : NOT_AUTHORIZED, 0, 1);
        publish(version, message("b", "x").qos(2), message("a", "x").qos(2));
        assertThat(drain(client)).extracting(TestPacket::qos).containsExactlyInAnyOrder(0, 1);
    }

    @BothVersions
    @Normative(v3 = "3.8.4-3", v5 = "3.8.4-3..4")
    void shouldReplaceASubscriptionAndSendRetainedMessagesAgain(int version) {
        publish(version, message("a", "retained").qos(2).retain());
        MqttTestClient client = connect(version);

        for (int qos : new int[] {0, 2, 1, 1, 0}) {
            subscribed(client, "a", qos);
            publish(version, message("a", "live").qos(2));

            assertThat(drain(client))
                    .extracting(TestPacket::text, TestPacket::qos)
                    .containsExactly(tuple("retained", qos), tuple("live", qos));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    @Normative(v5 = "3.8.4-4")
    void shouldLoseNoWaitingMessageWhenASubscriptionIsReplaced(int newQos) {
        start("max_ack_pending: 2");
        MqttTestClient client = subscribed(connect(V5, clean("id").with(RECEIVE_MAXIMUM, 1)), "a", 1);
        publish(
                V5,
                message("a", "1").qos(1),
                message("a", "2").qos(1),
                message("a", "3").qos(1));

        subscribed(client, "a", newQos);

        assertThat(drainTexts(client)).containsExactly("1", "2", "3");
    }

    @Test
    void shouldNotDeliverWhatWasPublishedBeforeTheSubscription() {
        subscribed(connect(V5, kept("absent")), "b", 1).disconnect();
        MqttTestClient client = subscribed(connect(V5, clean("id").with(RECEIVE_MAXIMUM, 1)), "a", 1);
        publish(
                V5,
                message("a", "1").qos(1),
                message("a", "2").qos(1),
                message("b", "early").qos(1));

        subscribed(client, "b", 1);

        assertThat(drainTexts(client)).containsExactly("1", "2");
    }

    @BothVersions
    @Normative(v3 = "3.3.5-1", v5 = "3.3.4-2")
    void shouldDeliverWithTheHighestQosOfOverlappingFilters(int version) {
        MqttTestClient client = subscribed(subscribed(subscriber(version, "a/#", 1), "a/+", 2), "+/b", 1);

        publish(
                version,
                message("a/b", "x").qos(2),
                message("c/b", "x").qos(2),
                message("c/c", "x").qos(2));

        assertThat(drain(client))
                .extracting(TestPacket::topic, TestPacket::qos)
                .containsExactly(tuple("a/b", 2), tuple("c/b", 1));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    @Normative(v5 = "3.3.4-3..5")
    void shouldSendTheIdsOfAllMatchingSubscriptions(int qos) {
        publish(V5, message("a", "retained").qos(qos).retain());
        MqttTestClient first = connect(V5, kept("id"));
        first.subscribe(List.of("a/#"), qos, SUBSCRIPTION_ID.of(268_435_455));
        assertThat(first.acknowledge(first.receive()).property(SUBSCRIPTION_ID)).isEqualTo(268_435_455);
        first.subscribe(List.of("a/+", "a/b"), qos, SUBSCRIPTION_ID.of(2));
        subscribed(first, "a/b", qos).disconnect();
        MqttTestClient second = connect(V5, kept("id"));

        publish(V5, message("a/b", "x").qos(qos));

        assertThat(drain(second).stream().flatMap(each -> each.properties(SUBSCRIPTION_ID).stream()))
                .containsExactlyInAnyOrder(2, 268_435_455);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    @Normative(v5 = "3.8.3-3")
    void shouldNotReturnOwnMessagesWithNoLocal(int qos) {
        MqttTestClient client = subscriber(V5, "a", qos | 0x04);

        for (int published = 0; published <= 2; published++) {
            client.publish("a", "own", published);
        }
        publish(V5, message("a", "other").qos(qos));

        assertThat(drainTexts(client)).containsExactly("other");
    }

    @BothVersions
    @Normative(v3 = "3.10.4-1..2 3.10.4-4..6", v5 = "3.10.4-1..2 3.10.4-4..6 3.11.3-1..2")
    void shouldRemoveOnlyIdenticalFilters(int version) {
        MqttTestClient client =
                subscribed(subscribed(subscribed(subscriber(version, "a/#", 1), "a", 1), "b", 0), "c/d", 1);

        assertThat(client.unsubscribe("a/#", "c/+", "b").codes())
                .isEqualTo(version == V5 ? List.of(0, 0x11, 0) : List.of());
        client.unsubscribe("unknown");
        publish(
                version,
                Stream.of("a", "a/b", "b", "c/d")
                        .map(topic -> message(topic, topic).qos(1))
                        .toArray(TestPublish[]::new));

        assertThat(drainTexts(client)).containsExactly("a", "c/d");
    }

    @BothVersions
    @Normative(v3 = "3.10.4-3", v5 = "3.10.4-3")
    void shouldCompleteADeliveryAfterUnsubscribe(int version) {
        MqttTestClient client = subscribed(connect(version, kept("id")), "a", 2);
        publish(version, message("a", "1").qos(2), message("a", "2").qos(2));
        List<TestPacket> sent = receive(client, 2);

        client.unsubscribe("a");
        client.send(Type.PUBREC, sent.get(0).id());

        assertThat(client.expect(Type.PUBREL, sent.get(0).id()).code()).isZero();
        drop(client);
        assertThat(drainTexts(connect(version, kept("id")))).containsExactly("2");
    }
}
