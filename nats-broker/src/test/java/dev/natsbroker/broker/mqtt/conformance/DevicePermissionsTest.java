package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestProperty.CORRELATION_DATA;
import static dev.natsbroker.broker.mqtt.TestProperty.RESPONSE_TOPIC;
import static dev.natsbroker.broker.mqtt.TestProperty.WILL_DELAY;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import dev.natsbroker.broker.mqtt.TestPacket;
import io.nats.client.Connection;
import io.nats.client.Subscription;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Permissions and accounts hold for live, stored and retained messages alike. */
@Tag("full")
class DevicePermissionsTest extends MqttWire {

    private static final String ACCOUNTS = """
            accounts {
              A { jetstream: on, users: [{user: a, password: pw}], exports: [{stream: "public.>"}, {stream: same}, {service: time}] }
              B { jetstream: on, users: [{user: b, password: pw}], imports: [
                {stream: {account: A, subject: "public.>"}, prefix: from}, {stream: {account: A, subject: same}},
                {service: {account: A, subject: time}}] }
              C { users: [{user: c, password: pw}] }
            }
            """;

    private static String users(String permissionsOfDevice) {
        return """
                no_auth_user: admin
                authorization { users: [{user: admin, password: pw}, {user: device, password: pw, permissions: {%s}}] }
                """.formatted(permissionsOfDevice);
    }

    private MqttTestClient login(int version, String user) {
        return connect(version, kept("id").login(user, "pw"));
    }

    @BothVersions
    @Normative(v3 = "3.3.5-2")
    void shouldAcknowledgeAndDropAForbiddenMessage(int version) {
        start("", users("publish: ok"));
        MqttTestClient watcher = subscriber(version, "#", 2);
        MqttTestClient device = login(version, "device");

        for (int qos = 0; qos <= 2; qos++) {
            assertThat(device.publish(message("secret", "x").qos(qos).retain()))
                    .isEqualTo(version == V5 && qos > 0 ? NOT_AUTHORIZED : 0);
        }
        device.publish(message("ok", "ok").qos(2).retain());

        assertThat(drainTexts(watcher)).containsExactly("ok");
        assertThat(drainTexts(subscriber(version, "#", 2))).containsExactly("ok");
    }

    @BothVersions
    void shouldNotPublishAForbiddenWill(int version) {
        start("", users("publish: ok"));
        MqttTestClient watcher = subscriber(version, "#", 1);
        MqttTestClient device = open(version);

        device.connect(kept("id")
                .login("device", "pw")
                .will(message("secret", "x").qos(1).with(WILL_DELAY, 5)));
        drop(device);
        connect(version, clean("id").login("device", "pw"));

        assertThat(drain(watcher)).isEmpty();
    }

    @BothVersions
    void shouldGrantOnlyPermittedFilters(int version) {
        start("", users("subscribe: [ok, \"ok.>\", \"below.>\"]"));
        int denied = version == V3 ? 0x80 : NOT_AUTHORIZED;

        TestPacket subAck = login(version, "device")
                .subscribe(
                        List.of("ok/#", "below/+", "below/#", "#", "$share/g/secret", "$share/g/ok"),
                        1,
                        new TestBytes());

        assertThat(subAck.codes()).containsExactly(1, 1, denied, denied, denied, 1);
    }

    @ParameterizedTest
    @CsvSource({"a/+, 0", "a/+, 1", "$share/g/a/+, 0", "$share/g/a/+, 1"})
    void shouldWithholdDeniedTopicsBelowAWildcard(String filter, int qos) {
        start("", users("subscribe: {deny: a.secret}"));
        publish(V5, message("a/secret", "retained").qos(1).retain());
        MqttTestClient device = subscribed(login(V5, "device"), filter, qos);

        publish(
                V5,
                message("a/secret", "live"),
                message("a/secret", "stored").qos(1),
                message("a/ok", "ok").qos(1));

        assertThat(device.receive().text()).isEqualTo("ok");
        assertThat(drain(device)).isEmpty();
    }

    @Test
    void shouldDenyDevicesTheApiOfTheirOwnStreams() {
        MqttTestClient device = connect(V5);

        assertThat(device.publish("$JS/API/STREAM/PURGE/$MQTT_msgs", "", 1)).isEqualTo(0x87);
        assertThat(device.publish("$JS/API/STREAM/INFO/ORDERS", "", 1)).isZero();
    }

    @Test
    void shouldApplyThePresentPermissionsToAResumedSession() {
        start("", users("subscribe: \">\""));
        subscribed(login(V5, "device"), "secret", 1).disconnect();
        reload("", users("subscribe: [ok, \"$marker.*\"]"));
        publish(V5, message("secret", "stored").qos(1));

        MqttTestClient device = login(V5, "device");
        publish(V5, message("secret", "live"));

        assertThat(drain(device)).isEmpty();
    }

    @Test
    void shouldApplyReloadedPermissionsToAConnectedDevice() {
        start("", users("publish: \">\""));
        MqttTestClient device = subscribed(login(V5, "device"), "secret", 1);
        assertThat(device.publish("a", "x", 1)).isZero();

        reload("", users("publish: {deny: a}, subscribe: {deny: secret}"));
        publish(V5, message("secret", "live"), message("secret", "stored").qos(1));

        assertThat(device.publish("a", "x", 1)).isEqualTo(NOT_AUTHORIZED);
        assertThat(drain(device)).isEmpty();
    }

    @Test
    void shouldLetADeviceWithAllowResponsesAnswerOnce() throws Exception {
        start("", users("subscribe: lamp, allow_responses: true"));
        MqttTestClient device = subscribed(login(V5, "device"), "lamp", 0);

        nats().publish("lamp", "_INBOX.a", bytes("?"));
        String topic = String.valueOf(device.receive().property(RESPONSE_TOPIC));

        assertThat(device.publish(topic, "on", 1)).isZero();
        assertThat(device.publish(topic, "on", 1)).isEqualTo(NOT_AUTHORIZED);
    }

    @Test
    void shouldKeepClientIdsAndMessagesWithinTheirAccount() {
        start("", ACCOUNTS);
        MqttTestClient inA = login(V5, "a");
        MqttTestClient inB = subscribed(login(V5, "b"), "#", 1);

        inA.publish(message("private", "x").qos(1).retain());

        assertThat(drain(subscribed(inB, "private", 1))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 0", "0, 1", "1, 1"})
    void shouldDeliverImportedMessagesWithQos0(int published, int granted) {
        start("", ACCOUNTS);
        MqttTestClient inB = subscribed(login(V5, "b"), "#", granted);
        MqttTestClient inA = login(V5, "a");

        inA.publish("public/a", "x", published);
        inA.publish("same", "x", published);

        assertThat(receive(inB, 2))
                .extracting(TestPacket::topic, TestPacket::qos)
                .containsExactly(tuple("from/public/a", 0), tuple("same", 0));
    }

    @Test
    void shouldCallAnImportedService() throws Exception {
        start("", ACCOUNTS);
        Connection inA = nats("a");
        Subscription service = listen(inA, "time");
        MqttTestClient inB = subscribed(login(V5, "b"), "reply", 1);

        inB.publish(message("time", "?").with(RESPONSE_TOPIC, "reply").with(CORRELATION_DATA, "7"));
        inA.publish(next(service).getReplyTo(), bytes("noon"));

        assertThat(inB.receive().property(CORRELATION_DATA)).isEqualTo("7");
    }

    @Test
    void shouldAnswerARequestFromAnotherAccount() throws Exception {
        start("", ACCOUNTS);
        MqttTestClient inA = subscribed(login(V5, "a"), "time", 1);
        Connection inB = nats("b");
        Subscription responses = listen(inB, "reply");

        inB.publish("time", "reply", bytes("?"));
        inA.publish(String.valueOf(inA.receive().property(RESPONSE_TOPIC)), "noon", 1);

        assertThat(next(responses).getData()).isEqualTo(bytes("noon"));
    }

    @BothVersions
    void shouldRefuseAnAccountWithoutJetStream(int version) {
        start("", ACCOUNTS);

        assertRefused(version, clean("id").login("c", "pw"), version == V3 ? 3 : 0x88);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldLetADeviceCallADeviceOfAnotherAccount(int qos) {
        start("", ACCOUNTS);
        MqttTestClient inA = subscribed(login(V5, "a"), "time", qos);
        MqttTestClient inB = subscribed(login(V5, "b"), "reply", qos);

        inB.publish(message("time", "?").qos(qos).with(RESPONSE_TOPIC, "reply").with(CORRELATION_DATA, "7"));
        inA.publish(String.valueOf(inA.receive().property(RESPONSE_TOPIC)), "noon", qos);

        assertThat(inB.receive().property(CORRELATION_DATA)).isEqualTo("7");
    }

    @Test
    void shouldNotLetAResponseTopicPermitAnAcknowledgement() {
        start("", users("subscribe: lamp, allow_responses: true"));
        MqttTestClient device = subscribed(login(V5, "device"), "lamp", 0);
        String ack = "$JS/ACK/ORDERS/worker/1/1/1/0/0";

        publish(V5, message("lamp", "?").with(RESPONSE_TOPIC, ack));
        device.receive();

        assertThat(device.publish(ack, "", 1)).isEqualTo(NOT_AUTHORIZED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"$JS/API/STREAM/DELETE/ORDERS", "$JS/FC/ORDERS/worker/x", "$KV/vault/key"})
    void shouldNeitherNameNorAnswerAResponseTopicOfTheServer(String topic) {
        start("", users("publish: ask, subscribe: lamp, allow_responses: true"));
        MqttTestClient device = subscribed(login(V5, "device"), "lamp", 1);
        publish(V5, message("lamp", "?").qos(1).with(RESPONSE_TOPIC, topic));
        device.receive();

        assertThat(device.publish(topic, "", 1)).isEqualTo(NOT_AUTHORIZED);
        assertThat(device.publish(message("ask", "?").qos(1).with(RESPONSE_TOPIC, topic)))
                .isEqualTo(NOT_AUTHORIZED);
        assertThat(device.publish(message("ask", "?").qos(1).with(RESPONSE_TOPIC, "third/party")))
                .isZero();
    }
}
