package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is denied below {@code $JS} is denied below {@code $BROKER}. */
class BrokerApiPermissionsTest extends MqttPortFixture {
    private static final String STATUS = "$BROKER.API.REDRIVE.STATUS.DEAD";

    private void startWith(String permissions) {
        start("", """
                leafnodes { listen: "127.0.0.1:-1" }
                accounts { A { jetstream: enabled, users: [{user: a, password: p}, {user: limited, password: p, permissions: {%s}}] } }
                """.formatted(permissions));
    }

    @ParameterizedTest
    @CsvSource({
        "$JS.API.>, $BROKER.API.REDRIVE.START.DEAD",
        "$JS.>, $BROKER.hub.API.REDRIVE.START.DEAD",
        "$JS.hub.API.>, $BROKER.hub.API.REDRIVE.START.DEAD",
        "$JS.*.API.>, $BROKER.hub.API.REDRIVE.START.DEAD",
        "$JS.API.*.*.DEAD, $BROKER.API.REDRIVE.CANCEL.DEAD",
        "$JS.API.STREAM.>, $BROKER.API.STREAM.RESCUE.A.S"
    })
    void shouldDenyAClient(String denied, String subject) {
        startWith("publish: {deny: '%s'}, subscribe: {deny: '%1$s'}".formatted(denied));
        TraceClient client = keep(new TraceClient(server, "limited"));

        assertThat(client.publish(subject))
                .containsExactly("-ERR 'Permissions Violation for Publish to \"" + subject + "\"'");
        assertThat(client.send("SUB " + subject + " 1\r\n"))
                .singleElement()
                .asString()
                .contains("Permissions Violation");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"publish: ['$BROKER.API.>']", "publish: {deny: '$JS.API.STREAM.DELETE.*'}"})
    void shouldAnswerOtherUsers(String permissions) {
        startWith(permissions);

        assertThat(nats("limited").ask(STATUS, "").payload()).contains("stream not found");
    }

    @Test
    void shouldDenyTheNameThatTheOwnDomainGivesIt() {
        String conf = conf(
                "",
                "authorization { users: [{user: limited, password: p, permissions: {publish: {deny: '$JS.API.>'}}}] }");
        server = keep(EmbeddedServer.start(conf.replace("jetstream {", "jetstream { domain: hub,")));

        assertThat(keep(new TraceClient(server, "limited")).publish("$BROKER.hub.API.REDRIVE.STATUS.DEAD"))
                .containsExactly("-ERR 'Permissions Violation for Publish to \"" + STATUS + "\"'");
    }

    @Test
    void shouldDenyADevice() {
        startWith("publish: {deny: '$JS.API.>'}");
        MqttTestClient unlimited = connect("other", "a");

        assertThat(connect("device", "limited").publish(STATUS.replace('.', '/'), "", 1))
                .isEqualTo(NOT_AUTHORIZED);
        assertThat(unlimited.publish("$BROKER/API/REDRIVE/START/$MQTT_msgs", "", 1))
                .isEqualTo(NOT_AUTHORIZED);
    }

    @Test
    void shouldDenyALeafNode() {
        startWith("publish: {deny: ['$JS.API.>', '$JS.hub.API.>']}");
        TraceClient watcher = keep(new TraceClient(server, "a", "$BROKER.>", "marker"));
        LeafPeer leaf = keep(LeafPeer.join(server, "L", ",\"user\":\"limited\",\"pass\":\"p\""));

        leaf.send("LMSG " + STATUS
                + " 1\r\na\r\nLMSG $BROKER.hub.API.REDRIVE.STATUS.DEAD 1\r\nb\r\nLMSG marker 4\r\ndone\r\n");

        assertThat(watcher.next()).isEqualTo("done");
    }
}
