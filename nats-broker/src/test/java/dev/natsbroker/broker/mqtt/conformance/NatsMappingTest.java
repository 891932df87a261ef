package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestProperty.CONTENT_TYPE;
import static dev.natsbroker.broker.mqtt.TestProperty.CORRELATION_DATA;
import static dev.natsbroker.broker.mqtt.TestProperty.PAYLOAD_FORMAT;
import static dev.natsbroker.broker.mqtt.TestProperty.RESPONSE_TOPIC;
import static dev.natsbroker.broker.mqtt.TestProperty.USER_PROPERTY;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.natsbroker.broker.conformance.LoopTurns;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestPublish;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages and requests between devices and NATS clients. */
@Tag("full")
class NatsMappingTest extends MqttWire {

    private static final Map<String, String> SUBJECT_BY_TOPIC = Map.ofEntries(
            entry("a/b", "a.b"),
            entry("/a", "/.a"),
            entry("a/", "a./"),
            entry("a//b", "a./.b"),
            entry("/", "/./"),
            entry("a.b", "a//b"),
            entry("a/./b", "a.//.b"),
            entry("spBv1.0/g", "spBv1//0.g"),
            entry("küche/100%", "küche.100%"),
            entry("living room", "living/%20room"),
            entry("a\r\n\tb", "a/%0D/%0A/%09b"),
            entry("a/*", "a./%2A"),
            entry("a/>", "a./%3E"));

    @BothVersions
    void shouldMapTopicsAndSubjectsBothWays(int version) throws Exception {
        Connection nats = nats();
        MqttTestClient device = connect(version);
        for (Map.Entry<String, String> names : SUBJECT_BY_TOPIC.entrySet()) {
            Subscription subscription = listen(nats, names.getValue());

            device.publish(names.getKey(), "up", 0);
            assertThat(next(subscription).getData()).isEqualTo(bytes("up"));
            subscribed(device, names.getKey(), 1);
            nats.publish(names.getValue(), bytes("down"));

            assertThat(device.receive())
                    .extracting(TestPacket::topic, TestPacket::text, TestPacket::qos)
                    .containsExactly(names.getKey(), "down", 0);
        }
    }

    @Test
    void shouldTellNatsClientsTheQos() throws Exception {
        Subscription subscription = listen(nats(), "a");
        for (int qos = 2; qos >= 0; qos--) {
            publish(V3, message("a", "x").qos(qos));

            Message received = next(subscription);
            assertThat(received.getHeaders().get("Nmqtt-Pub")).containsExactly("" + qos);
            assertThat(received.getReplyTo()).isNull();
        }
    }

    @Test
    void shouldMapPropertiesAndHeadersBothWays() throws Exception {
        Connection nats = nats();
        Subscription subscription = listen(nats, "up");
        MqttTestClient device = subscriber(V5, "down", 0);

        device.publish(message("up", "x")
                .with(USER_PROPERTY, entry("unit", "deg C"))
                .with(USER_PROPERTY, entry("unit", "K"))
                .with(CONTENT_TYPE, "text/plain"));
        nats.publish("down", new Headers().add("level", "50%", "a: b").add("Content-Type", "text/csv"), bytes("x"));

        Headers headers = next(subscription).getHeaders();
        assertThat(headers.get("unit")).containsExactly("deg C", "K");
        assertThat(headers.get("Content-Type")).containsExactly("text/plain");
        TestPacket received = device.receive();
        assertThat(received.properties(USER_PROPERTY)).containsExactly(entry("level", "50%"), entry("level", "a: b"));
        assertThat(received.property(CONTENT_TYPE)).isEqualTo("text/csv");
    }

    @Test
    void shouldLetNoPropertyBecomeAHeaderOfTheServer() throws Exception {
        Subscription subscription = listen(nats(), "a");
        MqttTestClient device = subscriber(V5, "a", 1);
        List<Object> pairs = List.of(
                entry("Nats-Msg-Id", "1"),
                entry("nats-rollup", "all"),
                entry(" Nats-TTL", "1"),
                entry("Nmqtt-Pub", "0"),
                entry("k", "v\r\nNats-Expected-Stream: x\r\n\r\n"),
                entry("k\nNats-Trace-Only", "true"));
        TestPublish sent = message("a", "x")
                .qos(1)
                .with(CONTENT_TYPE, "t\r\nNats-Msg-Id: 1")
                .with(RESPONSE_TOPIC, "r\r\nNats-Msg-Id: 1");
        pairs.forEach(pair -> sent.with(USER_PROPERTY, pair));

        publish(V5, sent, sent);

        Headers headers = next(subscription).getHeaders();
        assertThat(headers.keySet()).noneMatch(name -> name.matches("(?i)nats-.*"));
        assertThat(headers.get("Nmqtt-Pub")).containsExactly("1");
        assertThat(drain(device))
                .hasSize(2)
                .allMatch(each -> each.properties(USER_PROPERTY).equals(pairs));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "$MQTT.msgs."})
    @Normative(v3 = "4.7.3-3", v5 = "4.7.3-3")
    void shouldSendOnlyLegalPacketsWhateverNatsClientsPublish(String prefix) {
        start("", "max_control_line: 200000");
        MqttTestClient device = subscriber(V5, "a/#", 1);
        int longest = prefix.isEmpty() ? 100_000 : 60_000; // a stream rejects larger headers
        List<String> headers = List.of(
                "k: \u00ff\0",
                "%00: %FF",
                "no colon",
                "k: " + "x".repeat(longest),
                "Content-Type: a\r\nContent-Type: %00",
                "Content-Type: \u00ff",
                "Nmqtt-Response: #",
                "Nmqtt-Response:",
                "Nmqtt-Correlation: !",
                "Nmqtt-Correlation: " + "A".repeat(longest),
                "Nmqtt-Expires: soon",
                "Nmqtt-Format: 7",
                "Nmqtt-Pub: 9",
                "Nmqtt-Pub:");
        try (RawClient nats = RawClient.connect(broker().port(), "\"headers\":true")) {
            for (String token : List.of("+", "b#", "\u00ff", "/%00", "/%23", "x".repeat(longest))) {
                nats.send("PUB %sa.%s 0\r\n\r\n".formatted(prefix, token).getBytes(ISO_8859_1));
                nats.send("PUB a.b r.%s 0\r\n\r\n".formatted(token).getBytes(ISO_8859_1));
            }
            for (String header : headers) {
                String block = "NATS/1.0\r\n" + header + "\r\n\r\n";
                nats.send("HPUB %sa.b %d %d\r\n%sx\r\n"
                        .formatted(prefix, block.length(), block.length() + 1, block)
                        .getBytes(ISO_8859_1));
            }
            nats.expectSilenceUntilPong();
        }
        LoopTurns.await(broker());

        assertThat(drain(device))
                .allMatch(each -> String.valueOf(each.property(RESPONSE_TOPIC)).matches("[^#+]+"))
                .allSatisfy(each -> assertThat(each.properties(PAYLOAD_FORMAT)).isSubsetOf(0, 1))
                .filteredOn(each -> !each.text().isEmpty())
                .hasSameSizeAs(headers);
    }

    @Test
    void shouldDeliverAMessageThatANatsClientForwardsWithItsHeaders() throws Exception {
        Connection nats = nats();
        Subscription subscription = listen(nats, "in");
        MqttTestClient device = subscriber(V3, "out", 1);
        device.publish("in", "x", 1);

        nats.publish("out", new Headers(next(subscription).getHeaders()), bytes("forwarded"));

        assertThat(device.receive().text()).isEqualTo("forwarded");
    }

    @BothVersions
    void shouldReachAnAbsentDeviceThroughJetStream(int version) throws Exception {
        subscribed(connect(version, kept("id")), "cmd/+", 2).disconnect();
        MqttTestClient watcher = subscriber(version, "cmd/+", 0);
        Connection nats = nats();

        nats.jetStream().publish("$MQTT.msgs.cmd.a", bytes("x"));
        nats.jetStream().publish("$MQTT.msgs.cmd.b", new Headers().add("Nmqtt-Pub", "2"), bytes("x"));

        assertThat(drain(connect(version, kept("id"))))
                .extracting(TestPacket::topic, TestPacket::qos)
                .containsExactly(tuple("cmd/a", 1), tuple("cmd/b", 2));
        assertThat(drain(watcher))
                .as("a subscription with QoS 0 does not read the stream")
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1, false", "2, false", "0, true", "1, true"})
    void shouldLetADeviceCallANatsService(int qos, boolean captured) throws Exception {
        Connection nats = nats();
        if (captured) {
            nats.jetStreamManagement()
                    .addStream(StreamConfiguration.builder()
                            .name("AUDIT")
                            .subjects("time")
                            .build());
        }
        Subscription service = listen(nats, "time");
        MqttTestClient device = subscriber(V5, "my replies/#", qos);

        for (String id : List.of("1", "2")) {
            device.publish(message("time", id)
                    .qos(qos)
                    .with(RESPONSE_TOPIC, "my replies/" + id)
                    .with(CORRELATION_DATA, "\0" + id));
        }
        Message first = next(service);
        Message second = next(service);
        Await.until(
                "the captured requests", () -> !captured || state(nats, "AUDIT").getMsgCount() == 2);
        nats.publish(second.getReplyTo(), second.getData());
        nats.publish(first.getReplyTo(), first.getData());

        assertThat(receive(device, 2))
                .extracting(
                        TestPacket::topic, TestPacket::text, each -> String.valueOf(each.property(CORRELATION_DATA)))
                .containsExactly(tuple("my replies/2", "2", "\0" + "2"), tuple("my replies/1", "1", "\0" + "1"));
        assertThat(drain(device)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldLetADeviceAnswerANatsRequest(int qos) throws Exception {
        MqttTestClient device = subscriber(V5, "lamp/state", qos);

        CompletableFuture<Message> response = nats().requestWithTimeout("lamp.state", bytes("?"), Await.LIMIT);
        device.publish(String.valueOf(device.receive().property(RESPONSE_TOPIC)), "on", qos);

        assertThat(response.get(Await.LIMIT_MILLIS, TimeUnit.MILLISECONDS).getData())
                .isEqualTo(bytes("on"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldApplySubjectMappingsToMessagesAndWills(int qos) {
        start("", "mappings { \"old.*\": \"new.$1\" }");
        MqttTestClient device = subscriber(V3, "+/+", qos);

        publish(V3, message("old/a", "x").qos(qos).retain());
        drop(connect(V3, clean("id").will(message("old/will", "x").qos(qos))));

        assertThat(receive(device, 2)).extracting(TestPacket::topic).containsExactly("new/a", "new/will");
        assertThat(drain(subscriber(V3, "+/+", qos)))
                .extracting(TestPacket::topic)
                .containsExactly("new/a");
    }

    @Test
    void shouldRetainSparkplugBirthsAsCertificates() {
        publish(
                V3,
                message("spBv1.0/g/NBIRTH/n", "node"),
                message("spBv1.0/g/DBIRTH/n/d", "device"),
                message("spBv1.0/g/NDATA/n", "data"));

        assertThat(drain(subscribed(subscriber(V3, "$sparkplug/#", 0), "#", 0)))
                .allMatch(TestPacket::retain)
                .extracting(TestPacket::topic, TestPacket::text)
                .containsExactlyInAnyOrder(
                        tuple("$sparkplug/certificates/spBv1.0/g/NBIRTH/n", "node"),
                        tuple("$sparkplug/certificates/spBv1.0/g/DBIRTH/n/d", "device"));
    }

    @Test
    void shouldSetTheTimeOfASparkplugDeathUnlessItIsNoProtobuf() {
        MqttTestClient host = subscriber(V3, "spBv1.0/#", 1);
        String startAsVarInt = "80d0eab6b733";

        drop(connect(
                V3,
                clean("node")
                        .will(message("spBv1.0/g/NDEATH/n", hex("0801 1202 0801 1805"))
                                .qos(1))));

        assertThat(host.receive().payload()).isEqualTo(hex("08" + startAsVarInt + "1202 0801 1805"));
        for (String garbage : List.of("12ff", "127f00", "12 f5ffffffffffffffff01", "0f")) {
            publish(V3, message("spBv1.0/g/DDEATH/n/d", hex(garbage)));
            assertThat(host.receive().payload()).isEqualTo(hex(garbage));
        }
    }
}
