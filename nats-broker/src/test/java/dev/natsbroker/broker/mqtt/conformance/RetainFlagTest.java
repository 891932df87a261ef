package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import dev.natsbroker.broker.mqtt.TestPacket;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Retained messages. */
class RetainFlagTest extends MqttWire {

    @BothVersions
    @Normative(v3 = "3.1.2-7 3.3.1-5..8 3.3.1-12", v5 = "3.3.1-5 3.3.1-8..9")
    @Tag("full")
    void shouldSendTheLastRetainedMessageOfEachTopic(int version) {
        publish(
                version,
                message("a", "old").qos(1).retain(),
                message("a", "0").retain(),
                message("b", "1").qos(1).retain(),
                message("c", "2").qos(2).retain(),
                message("b", "not retained").qos(1),
                message("c", ""));

        assertThat(drain(subscriber(version, "+", 2)))
                .allMatch(TestPacket::retain)
                .extracting(TestPacket::text, TestPacket::qos)
                .containsExactlyInAnyOrder(tuple("0", 0), tuple("1", 1), tuple("2", 2));
    }

    @BothVersions
    @Normative(v3 = "3.3.1-9..11", v5 = "3.3.1-6..7 3.3.1-12")
    @Tag("full")
    void shouldForwardAnEmptyMessageAndRemoveTheRetainedOne(int version) {
        MqttTestClient live = subscriber(version, "a", 1);
        for (int qos = 0; qos <= 1; qos++) {
            publish(
                    version,
                    message("a", "x").qos(qos).retain(),
                    message("a", "").qos(qos).retain());

            assertThat(drain(live))
                    .noneMatch(TestPacket::retain)
                    .extracting(TestPacket::text)
                    .containsExactly("x", "");
            assertThat(drain(subscriber(version, "a", 1))).isEmpty();
        }
    }

    @Test
    void shouldKeepTheOrderOfRemovingRetainingAndSubscribing() {
        MqttTestClient client = connect(V3);
        TestBytes packets = new TestBytes();
        for (int i = 0; i < 20; i++) {
            Stream.of("old", "", "new")
                    .map(text -> message("a", text))
                    .forEach(each -> packets.raw(each.retain().toPacket(V3, 0)));
        }

        client.send(packets.toArray());

        assertThat(drainTexts(subscribed(client, "a", 0))).containsExactly("new");
    }

    @Test
    @Normative(v5 = "3.3.1-10..11")
    void shouldFollowRetainHandling() {
        publish(V5, message("a", "x").retain());

        MqttTestClient onlyIfNew = subscriber(V5, "a", 0x10);

        assertThat(drain(onlyIfNew)).hasSize(1);
        assertThat(drain(subscribed(onlyIfNew, "a", 0x11))).isEmpty();
        assertThat(drain(subscriber(V5, "a", 0x20))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    @Normative(v5 = "3.3.1-13")
    void shouldKeepTheFlagAsPublished(int qos) {
        MqttTestClient client = subscriber(V5, "a", qos | 0x08);

        publish(V3, message("a", "x").qos(qos).retain(), message("a", "x").qos(qos));

        assertThat(drain(client)).extracting(TestPacket::retain).containsExactly(true, false);
    }
}
