package dev.natsbroker.broker.release;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import dev.natsbroker.broker.mqtt.TestConnect;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The MQTT sessions that a store has since 0.4.0. They belong to the user ann, and two messages wait for each. That of the gateway has so many filters
 * that they are stored in parts; the worker is the member of a shared subscription.
 */
record RecordedUserSessions(int port) {
    /** Other clients need no login. */
    static final String USERS = """
            authorization { users: [{user: ann, password: secret}, {user: bob, password: secret}, {user: guest, password: secret}] }
            no_auth_user: guest
            """;

    /** What the server logs when bob asks for a session of ann. */
    static final String EXPECTED_ERROR = "the session belongs to another user";

    private static final int FILTERS = 40;
    private static final int NOT_AUTHORIZED = 0x87;

    void write(int half) {
        if (half == 0) {
            subscribe("gateway", meters(0, FILTERS / 2));
            subscribe("worker", List.of("$share/workers/chores"));
        }
        try (MqttTestClient sensor = connect()) {
            assertThat(sensor.publish("meter/" + half, "reading " + half, 1)).isZero();
            assertThat(sensor.publish("chores", "chore " + half, 1)).isZero();
            sensor.disconnect();
        }
        if (half == 1) {
            // Replaces the parts. It receives the readings, and does not acknowledge them.
            subscribe("gateway", meters(FILTERS / 2, FILTERS));
        }
    }

    private static List<String> meters(int from, int to) {
        return IntStream.range(from, to).mapToObj(meter -> "meter/" + meter).toList();
    }

    private void subscribe(String id, List<String> filters) {
        try (MqttTestClient client = MqttTestClient.connected(port, V5, login(id, "ann"))) {
            assertThat(client.subscribe(filters, 1, new TestBytes()).code()).isOne();
            client.disconnect();
        }
    }

    void assertThatWorkContinues() {
        try (MqttTestClient other = MqttTestClient.open(port, V5)) {
            assertThat(other.connect(login("gateway", "bob")).code()).isEqualTo(NOT_AUTHORIZED);
        }
        try (MqttTestClient gateway = resume("gateway");
                MqttTestClient sensor = connect()) {
            expect(gateway, "reading 0");
            expect(gateway, "reading 1");
            for (String meter : meters(0, FILTERS)) {
                sensor.publish(meter, "new on " + meter, 1);
                expect(gateway, "new on " + meter);
            }
            gateway.disconnect();
        }
        try (MqttTestClient worker = resume("worker")) {
            expect(worker, "chore 0");
            expect(worker, "chore 1");
            worker.disconnect();
        }
    }

    private MqttTestClient resume(String id) {
        MqttTestClient client = MqttTestClient.open(port, V5);
        assertThat(client.connect(login(id, "ann")).sessionPresent()).as(id).isTrue();
        return client;
    }

    private static void expect(MqttTestClient client, String text) {
        assertThat(client.acknowledge(client.receive()).text()).isEqualTo(text);
    }

    private static TestConnect login(String id, String user) {
        return TestConnect.kept(id).login(user, "secret");
    }

    private MqttTestClient connect() {
        return MqttTestClient.connected(port, V5, TestConnect.clean("meters"));
    }
}
