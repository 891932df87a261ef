package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestConnect;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.runtime.ServerLog;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** A server with an MQTT port on a manual clock, and its clients, all closed after each test. */
abstract class MqttPortFixture {
    static final int NOT_AUTHORIZED = 0x87;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    /** The lines that the server has written after {@link #startWithLog}. */
    final List<String> log = new CopyOnWriteArrayList<>();

    @TempDir
    private Path store;

    EmbeddedServer server;

    /** @param mqtt further keys of the {@code mqtt} block */
    String conf(String mqtt, String... more) {
        return "jetstream { store_dir: '%s' }\nmqtt { listen: '127.0.0.1:-1'\n%s }\n%s"
                .formatted(store, mqtt, String.join("\n", more));
    }

    void start(String mqtt, String... more) {
        server = keep(EmbeddedServer.start(conf(mqtt, more)));
    }

    void startWithLog(String mqtt, String... more) {
        server = keep(EmbeddedServer.start(conf(mqtt, more), new ServerLog() {
            @Override
            public void write(Level level, String text) {
                log.add(level + " " + text);
            }

            @Override
            public boolean isEnabled(Level level) {
                return true;
            }
        }));
    }

    MqttTestClient open(int version) {
        return keep(MqttTestClient.open(server.broker().mqttPort(), version));
    }

    /** An MQTT 5 client with the password {@code p}. */
    MqttTestClient connect(String id, String user) {
        return keep(MqttTestClient.connected(
                server.broker().mqttPort(), V5, TestConnect.clean(id).login(user, "p")));
    }

    /** Returns the reason code of CONNACK. */
    int logIn(@Nullable String user, @Nullable String password) {
        return open(V5).connect(TestConnect.clean("").login(user, password)).code();
    }

    JetStreamWire nats(String user) {
        return keep(new JetStreamWire(server, "\"user\":\"" + user + "\",\"pass\":\"p\""));
    }

    static void expectDisconnect(MqttTestClient client, int reason) {
        assertThat(client.expect(TestPacket.Type.DISCONNECT).code()).isEqualTo(reason);
        assertThat(client.awaitClose()).isEmpty();
    }

    <T extends AutoCloseable> T keep(T closeable) {
        opened.push(closeable);
        return closeable;
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }
}
