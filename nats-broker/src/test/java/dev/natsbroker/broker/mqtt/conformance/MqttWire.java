package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestProperty.SESSION_EXPIRY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.conformance.LoopTurns;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestConnect;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestPacket.Type;
import dev.natsbroker.broker.mqtt.TestPublish;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ManualClock;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.api.StreamState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;

/** Gives each test a broker with two event loops, a disk in memory and a manual clock, and closes its clients. */
abstract class MqttWire {

    static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    static final int MALFORMED = 0x81;
    static final int PROTOCOL_ERROR = 0x82;
    static final int NOT_AUTHORIZED = 0x87;

    private static final Duration TICK = Duration.ofMillis(250);

    private final ManualClock clock = new ManualClock(START);
    private final Map<MqttTestClient, Socket> sockets = new HashMap<>();
    private final List<Connection> natsClients = new ArrayList<>();
    private @Nullable NatsBroker broker;
    private int names;

    /** Starts the broker with options for the block {@code mqtt} and further lines. Optional for the defaults. */
    final void start(String mqtt, String... conf) {
        assertThat(broker).isNull();
        broker = NatsBroker.builder()
                .options(options(mqtt, conf))
                .clock(clock)
                .disk(new SimulatedDisk(1))
                .start();
    }

    final void reload(String mqtt, String... conf) {
        broker().reload(options(mqtt, conf));
        LoopTurns.await(broker());
    }

    private static BrokerOptions options(String mqtt, String... conf) {
        String text = "jetstream { store_dir: /store }\nmqtt { host: 127.0.0.1, port: -1\n%s\n}\n%s\n"
                .formatted(mqtt, String.join("\n", conf));
        BrokerOptions base = BrokerOptions.builder()
                .host("127.0.0.1")
                .port(0)
                .engine(engine -> engine.eventLoops(2))
                .build();
        return ConfigLoader.ofProcess(MappingCheck.NONE).loadText(text, base).options();
    }

    final NatsBroker broker() {
        if (broker == null) {
            start("");
        }
        return Objects.requireNonNull(broker);
    }

    @AfterEach
    final void stop() throws InterruptedException {
        for (Connection connection : natsClients) {
            connection.close();
        }
        sockets.keySet().forEach(MqttTestClient::close);
        if (broker != null) {
            broker.stop();
            assertThat(broker.awaitStopped(Await.LIMIT)).isTrue();
        }
    }

    /** Moves the clock in one step. */
    final void advance(Duration step) {
        LoopTurns.await(broker());
        clock.advance(step);
        LoopTurns.await(broker());
    }

    final void advanceSeconds(long seconds) {
        advance(Duration.ofSeconds(seconds));
    }

    /** Moves the clock tick by tick, for what the broker does periodically. */
    final void advanceUntil(String what, BooleanSupplier condition) {
        Await.until(what, () -> {
            advance(TICK);
            return condition.getAsBoolean();
        });
    }

    /** The tombstone of a record lasts a minute. */
    final void awaitNoSessionRecord(Connection nats) {
        Await.until("no session record", () -> {
            advanceSeconds(30);
            return state(nats, "$MQTT_sess").getMsgCount() == 0;
        });
    }

    /** A connection on which nothing has been sent. */
    final MqttTestClient open(int version) {
        try {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), broker().mqttPort());
            MqttTestClient client = MqttTestClient.over(socket, version);
            sockets.put(client, socket);
            return client;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    final MqttTestClient connect(int version) {
        return connect(version, clean("client" + ++names));
    }

    final MqttTestClient connect(int version, TestConnect connect) {
        MqttTestClient client = open(version);
        assertThat(client.connect(connect).code()).as("CONNACK").isZero();
        return client;
    }

    final MqttTestClient subscriber(int version, String filter, int options) {
        return subscribed(connect(version), filter, options);
    }

    static MqttTestClient subscribed(MqttTestClient client, String filter, int options) {
        assertThat(client.subscribe(filter, options)).as("SUBACK of %s", filter).isEqualTo(options & 3);
        return client;
    }

    /** Publishes on a connection of its own, and returns when the broker has processed all. */
    final void publish(int version, TestPublish... messages) {
        MqttTestClient publisher = connect(version);
        for (TestPublish message : messages) {
            assertThat(publisher.publish(message)).isIn(0, 0x10);
        }
        publisher.ping();
        publisher.disconnect();
    }

    /** Ends a connection without DISCONNECT, and waits until the broker has noticed. */
    final void drop(MqttTestClient client) {
        try {
            Objects.requireNonNull(sockets.get(client)).shutdownOutput();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        client.awaitClose();
        LoopTurns.await(broker());
    }

    /** Acknowledges and returns all that is under way to a client: what arrives before a marker with QoS 1. */
    final List<TestPacket> drain(MqttTestClient client) {
        String marker = "$marker/" + ++names;
        subscribed(client, marker, 1).publish(marker, "", 1);
        return Stream.generate(() -> client.acknowledge(client.receive()))
                .takeWhile(message -> !message.topic().equals(marker))
                .toList();
    }

    final List<String> drainTexts(MqttTestClient client) {
        return drain(client).stream().map(TestPacket::text).toList();
    }

    /** The next messages, not acknowledged. */
    static List<TestPacket> receive(MqttTestClient client, int count) {
        return IntStream.range(0, count).mapToObj(i -> client.receive()).toList();
    }

    /** Requires that the broker closes; in version 5 behind a DISCONNECT with {@code reason}. */
    static void assertClosed(MqttTestClient client, int reason) {
        List<TestPacket> last = client.awaitClose();
        if (client.version() == V3) {
            assertThat(last).isEmpty();
            return;
        }
        assertThat(last)
                .extracting(TestPacket::type, TestPacket::codes)
                .containsExactly(tuple(Type.DISCONNECT, List.of(reason)));
        assertThat(last.get(0).property(SESSION_EXPIRY)).isNull();
    }

    final void assertRefused(int version, TestConnect connect, int code) {
        MqttTestClient client = open(version);
        assertThat(client.connect(connect).code()).isEqualTo(code);
        assertThat(client.awaitClose()).isEmpty();
    }

    final Connection nats() throws IOException, InterruptedException {
        return nats(Options.builder());
    }

    /** A NATS client of a user whose password is {@code pw}. */
    final Connection nats(String user) throws IOException, InterruptedException {
        return nats(Options.builder().userInfo(user, "pw"));
    }

    private Connection nats(Options.Builder options) throws IOException, InterruptedException {
        Connection connection = Nats.connect(options.server(broker().clientUri().toString())
                .connectionTimeout(Await.LIMIT)
                .supportUTF8Subjects()
                .noReconnect()
                .build());
        natsClients.add(connection);
        return connection;
    }

    static Subscription listen(Connection nats, String subject) throws Exception {
        Subscription subscription = nats.subscribe(subject);
        nats.flush(Await.LIMIT);
        return subscription;
    }

    static Message next(Subscription subscription) throws InterruptedException {
        return Objects.requireNonNull(subscription.nextMessage(Await.LIMIT), "a NATS message");
    }

    static StreamState state(Connection nats, String stream) {
        return Await.success(
                () -> "the state of " + stream,
                () -> nats.jetStreamManagement().getStreamInfo(stream).getStreamState());
    }

    static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }

    static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
