package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestConnect;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestProperty;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A session belongs to its user. */
class SessionUserTest extends MqttWire {

    private static final String SENSOR =
            "{user: sensor, password: pw, permissions: {subscribe: [\"sensors.>\", \"$marker.*\"]}}";
    private static final String BACKEND = "{user: backend, password: pw}";
    private static final String RENAMED = "{user: renamed, password: pw}";

    private static String users(String... users) {
        return "no_auth_user: admin, authorization { users: [{user: admin, password: pw}, %s] }"
                .formatted(String.join(",", users));
    }

    private static TestConnect as(String user) {
        return kept("id").login(user, "pw");
    }

    private MqttTestClient resume(TestConnect connect, boolean isPresent) {
        MqttTestClient client = open(V5);
        assertThat(client.connect(connect)).returns(0, TestPacket::code).returns(isPresent, TestPacket::sessionPresent);
        return client;
    }

    private void leaveAnOrderFor(TestConnect connect) {
        subscribed(connect(V5, connect), "orders/+", 1).disconnect();
        publish(V5, message("orders/new", "order").qos(1));
    }

    @BothVersions
    @Tag("full")
    void shouldRefuseAnotherUserAndKeepTheSession(int version) {
        start("", users(SENSOR, BACKEND, RENAMED));
        leaveAnOrderFor(as("backend"));
        int refusal = version == V3 ? 5 : NOT_AUTHORIZED;
        assertRefused(version, as("sensor"), refusal);
        assertRefused(version, clean("id").login("sensor", "pw"), refusal);
        assertRefused(version, as("renamed"), refusal);
        assertThat(drainTexts(resume(as("backend"), true))).containsExactly("order");
    }

    @Test
    void shouldNotLetAnotherUserCloseAConnectionWithoutARecord() {
        start("", users(SENSOR, BACKEND));
        MqttTestClient backend = connect(V5, clean("id").login("backend", "pw"));
        assertRefused(V5, as("sensor"), NOT_AUTHORIZED);
        assertThat(backend.ping()).isEmpty();
        backend.disconnect();
        resume(as("sensor"), false);
    }

    @Test
    void shouldFreeTheClientIdOfAnExpiredSession() {
        start("", users(SENSOR, BACKEND));
        drop(connect(V5, kept("id", 1).login("backend", "pw")));
        advanceSeconds(1);
        resume(as("sensor"), false);
    }

    @Test
    @Tag("full")
    void shouldPassTheSessionToARenamedUser() {
        start("", users(BACKEND));
        leaveAnOrderFor(as("backend"));
        reload("", users(RENAMED));
        assertThat(drainTexts(resume(as("renamed"), true))).containsExactly("order");
    }

    @Test
    void shouldNotPassOnWhatTheNextUserIsDenied() {
        start("", users(SENSOR, BACKEND));
        leaveAnOrderFor(as("backend"));
        reload("", users(SENSOR));
        assertThat(drain(resume(as("sensor"), false))).isEmpty();
    }

    @Test
    @Tag("full")
    void shouldGiveASessionWithoutAUserToTheFirstWhoMayReadIt() {
        leaveAnOrderFor(kept("id"));
        reload("", "authorization { users: [%s, %s, %s] }".formatted(SENSOR, BACKEND, RENAMED));
        assertRefused(V5, as("sensor"), NOT_AUTHORIZED);
        assertThat(drainTexts(resume(as("backend"), true))).containsExactly("order");
        assertRefused(V5, as("renamed"), NOT_AUTHORIZED);
    }

    @Test
    @Tag("full")
    void shouldPublishNoWillOfARemovedUser() {
        start("", users(SENSOR, BACKEND));
        MqttTestClient watcher = subscriber(V5, "will", 1);
        MqttTestClient removed = connect(
                V5,
                clean("now")
                        .login("sensor", "pw")
                        .will(message("will", "at once").qos(1)));
        drop(connect(V5, as("sensor").will(message("will", "delayed").qos(1).with(TestProperty.WILL_DELAY, 1))));
        drop(connect(
                V5,
                kept("other")
                        .login("backend", "pw")
                        .will(message("will", "kept").qos(1).with(TestProperty.WILL_DELAY, 2))));
        reload("", users(BACKEND));
        removed.awaitClose();
        advanceUntil("the will of the user that stays", () -> !watcher.ping().isEmpty());
        assertThat(drainTexts(watcher)).containsExactly("kept");
    }

    @Test
    void shouldPublishNoDelayedWillThatIsDeniedByThen() {
        start("", users(BACKEND));
        MqttTestClient watcher = subscriber(V5, "will/+", 1);
        drop(connect(V5, as("backend").will(message("will/a", "denied").qos(1).with(TestProperty.WILL_DELAY, 1))));
        drop(connect(
                V5,
                kept("other")
                        .login("backend", "pw")
                        .will(message("will/b", "kept").qos(1).with(TestProperty.WILL_DELAY, 2))));

        reload("", users("{user: backend, password: pw, permissions: {publish: {deny: will.a}}}"));
        advanceUntil("a will", () -> !watcher.ping().isEmpty());

        assertThat(drainTexts(watcher)).containsExactly("kept");
    }
}
