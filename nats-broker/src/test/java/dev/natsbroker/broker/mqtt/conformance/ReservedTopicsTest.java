package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestProperty.REQUEST_RESPONSE_INFORMATION;
import static dev.natsbroker.broker.mqtt.TestProperty.RESPONSE_INFORMATION;
import static dev.natsbroker.broker.mqtt.TestProperty.RESPONSE_TOPIC;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestPublish;
import io.nats.client.Connection;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A device does not reach through the server's own topics what its permissions deny. */
@Tag("full")
class ReservedTopicsTest extends MqttWire {

    private MqttTestClient device(String permissions) {
        start("", """
                no_auth_user: admin
                authorization { users: [{user: admin, password: pw}, {user: device, password: pw, permissions: {%s}}] }
                """.formatted(permissions));
        return connect(V5, clean("id").login("device", "pw"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "subscribe: {deny: 'spBv1//0.other.>'}",
                "subscribe: ['spBv1//0.own.>', '$sparkplug.>', '$marker.*']"
            })
    void shouldSendOnlyTheCertificatesOfPermittedBirths(String permissions) {
        MqttTestClient device = device(permissions);
        publish(V5, message("spBv1.0/other/NBIRTH/n", "other"), message("spBv1.0/own/NBIRTH/n", "own"));

        assertThat(drainTexts(subscribed(device, "$sparkplug/certificates/#", 1)))
                .containsExactly("own");
    }

    @Test
    void shouldLetNoDeviceForgeACertificate() {
        TestPublish forged = message("$sparkplug/certificates/spBv1.0/g/NBIRTH/n", "x")
                .qos(1)
                .retain();

        assertThat(connect(V5).publish(forged)).isEqualTo(NOT_AUTHORIZED);
        assertRefused(V5, clean("id").will(forged), NOT_AUTHORIZED);
        assertThat(drain(subscriber(V5, "$sparkplug/#", 1))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"subscribe: {deny: secret}", "subscribe: {allow: '>', deny: secret}, publish: '>'"})
    void shouldCloseTheApisToARestrictedDevice(String permissions) {
        MqttTestClient device = device(permissions);

        for (String filter : List.of("$JS/#", "$JS/EVENT/ADVISORY/API", "$share/g/$JS/ACK/#", "$SYS/#", "_INBOX/#")) {
            assertThat(device.subscribe(filter, 0)).as(filter).isEqualTo(NOT_AUTHORIZED);
        }
        for (String topic : List.of("$JS/API/DIRECT/GET/SECRETS", "$BROKER/API/x", "$SYS/REQ/ACCOUNT/PING/CONNZ")) {
            assertThat(device.publish(topic, "", 1)).as(topic).isEqualTo(NOT_AUTHORIZED);
        }
        assertThat(device.publish("$SYS/broker/connection/id/state", "1", 1)).isZero();
    }

    @Test
    void shouldOpenWhatTheAllowListsName() {
        MqttTestClient device = device("subscribe: [reply, '_INBOX.>', '$JS.EVENT.>'], publish: ['>', '$JS.API.INFO']");
        subscribed(subscribed(subscribed(device, "$JS/EVENT/METRIC/#", 0), "_INBOX/+/+", 0), "reply", 0);

        device.publish(message("$JS/API/INFO", "").with(RESPONSE_TOPIC, "reply"));

        assertThat(Stream.generate(device::receive)
                        .filter(each -> each.topic().equals("reply"))
                        .findFirst())
                .hasValueSatisfying(response -> assertThat(response.text()).contains("account_info_response"));
        assertThat(device.publish("$JS/API/STREAM/NAMES", "", 1)).isEqualTo(NOT_AUTHORIZED);
    }

    @Test
    void shouldWithholdTheRepliesToOthersBelowAWildcard() throws Exception {
        MqttTestClient device = subscribed(device("subscribe: {deny: secret}"), "#", 1);
        MqttTestClient asking = open(V5);
        String inbox = String.valueOf(
                asking.connect(clean("asking").login("device", "pw").with(REQUEST_RESPONSE_INFORMATION, 1))
                        .property(RESPONSE_INFORMATION));
        subscribed(subscribed(asking, inbox + "/#", 0), "_INBOX/chosen/+", 0);
        Connection nats = nats();

        nats.publish("_INBOX.other", bytes("live"));
        nats.publish(inbox.replace('/', '.') + ".1", bytes("own"));
        nats.publish("_INBOX.chosen.1", bytes("chosen"));
        nats.publish("last", bytes("last"));

        assertThat(asking.receive().text()).isEqualTo("own");
        assertThat(asking.receive().text()).isEqualTo("chosen");
        assertThat(device.receive().text()).isEqualTo("last");
        assertThat(drain(device)).isEmpty();
    }

    @Test
    void shouldShowNoDeviceTheRequestsAboutSessions() {
        MqttTestClient device = subscriber(V5, "$JS/#", 0);

        MqttTestClient other = subscribed(connect(V5, kept("other")), "private", 1);
        other.publish("$JS/last", "", 0);

        assertThat(Stream.generate(device::receive)
                        .map(TestPacket::topic)
                        .takeWhile(topic -> !topic.equals("$JS/last")))
                .noneMatch(topic -> topic.contains("$MQTT_"));
    }
}
