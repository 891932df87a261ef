package dev.natsbroker.broker.mqtt.durability;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.conformance.LoopTurns;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestConnect;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestPublish;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.runtime.ServerLog;
import io.nats.client.Connection;
import io.nats.client.Nats;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A broker with MQTT on a simulated disk, and the clients that a test has connected to it. Owned by the test's thread. */
final class RestartableServer implements AutoCloseable {

    /** How a run of the server ends. */
    enum Ending {
        STOP,
        KILL,
        POWER_CUT
    }

    private record WarningLog(List<String> lines) implements ServerLog {
        @Override
        public void write(Level level, String text) {
            if (isEnabled(level)) {
                lines.add(text);
            }
        }

        @Override
        public boolean isEnabled(Level level) {
            return level == Level.WARN || level == Level.ERROR;
        }
    }

    private final String name;
    private final Path store;
    private final BrokerClock clock;
    private final List<MqttTestClient> clients = new ArrayList<>();
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private SimulatedDisk disk;
    private String jetStream = "";
    private String mqtt = "";
    private String others = "";
    private CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    private @Nullable NatsBroker broker;

    private RestartableServer(String name, Path store, BrokerClock clock, long seed) {
        this.name = name;
        this.store = store;
        this.clock = clock;
        this.disk = new SimulatedDisk(seed);
    }

    /** A server whose time stands still, so that no timer can make up for what it fails to do at once. */
    static RestartableServer onManualClock(long seed) {
        return new RestartableServer(
                "S", Path.of("/store"), new ManualClock(Instant.parse("2030-01-01T00:00:00Z")), seed);
    }

    /** The Raft library makes directories below {@code folder} on the real disk. */
    static RestartableServer inRealTime(String name, Path folder) {
        return new RestartableServer(name, folder.resolve(name), BrokerClock.system(), 1);
    }

    RestartableServer jetStream(String keys) {
        jetStream = keys;
        return this;
    }

    RestartableServer mqtt(String keys) {
        mqtt = keys;
        return this;
    }

    RestartableServer with(String blocks) {
        others = blocks;
        return this;
    }

    private BrokerOptions options() {
        String text = """
                server_name: %s
                listen: "127.0.0.1:-1"
                jetstream { store_dir: '%s', %s }
                mqtt { listen: "127.0.0.1:-1", %s }
                %s
                """.formatted(name, store, jetStream, mqtt, others);
        return ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(text, BrokerOptions.defaults())
                .options();
    }

    void reload() {
        broker().reload(options());
    }

    /** The warnings and errors that it has logged. */
    List<String> warnings() {
        return warnings;
    }

    RestartableServer start() {
        broker = NatsBroker.builder()
                .options(options())
                .log(new WarningLog(warnings))
                .clock(clock)
                .disk(disk)
                .electionTimeout(Duration.ofMillis(500))
                .start();
        return this;
    }

    String name() {
        return name;
    }

    Path store() {
        return store;
    }

    SimulatedDisk disk() {
        return disk;
    }

    NatsBroker broker() {
        return Objects.requireNonNull(broker);
    }

    /** After a kill or a power cut, what the broker writes while it stops is discarded. */
    void end(Ending ending) {
        if (ending != Ending.STOP) {
            disk = disk.image(ending == Ending.POWER_CUT);
        }
        close();
    }

    void restart(Ending ending) {
        end(ending);
        start();
    }

    /** Blocks the event loops. To clients and other servers, the machine has lost its power or its network. */
    void pause() {
        CompletableFuture<Boolean> until = new CompletableFuture<>();
        resumed = until;
        AtomicInteger running = new AtomicInteger(broker().view().loops().size());
        broker().view()
                .loops()
                .forEach(loop -> loop.tryExecute(() -> {
                    running.decrementAndGet();
                    until.join();
                }));
        Await.until("paused event loops", () -> running.get() == 0);
    }

    void resume() {
        resumed.complete(true);
    }

    void advance(Duration step) {
        if (broker != null) {
            LoopTurns.await(broker);
        }
        ((ManualClock) clock).advance(step);
    }

    /** Moves the clock second by second until the condition holds. */
    void advanceUntil(String what, BooleanSupplier condition) {
        Await.until(what, () -> {
            advance(Duration.ofSeconds(1));
            // Keeps the clock from outrunning JetStream, whose requests would time out.
            api("INFO", "");
            return condition.getAsBoolean();
        });
    }

    MqttTestClient open(int version) {
        MqttTestClient client = MqttTestClient.open(broker().mqttPort(), version);
        clients.add(client);
        return client;
    }

    /** Connects, and requires that there was no session. */
    MqttTestClient newSession(TestConnect connect) {
        return connect(V5, connect, false);
    }

    /** Connects, and requires that the session was kept. */
    MqttTestClient resumeSession(String clientId) {
        return connect(V5, kept(clientId), true);
    }

    /** In real time it tries again while the server is unavailable, as it is during an election. */
    MqttTestClient connect(int version, TestConnect connect, boolean sessionPresent) {
        return Await.success(() -> "a connection to " + name, () -> {
            MqttTestClient client = open(version);
            TestPacket connAck = client.connect(connect);
            if (connAck.code() == (version == V5 ? 0x88 : 3) && !(clock instanceof ManualClock)) {
                throw new IOException("unavailable");
            }
            assertThat(connAck.code()).as("%s", connAck).isZero();
            assertThat(connAck.sessionPresent()).as("session present").isEqualTo(sessionPresent);
            return client;
        });
    }

    /** A new kept session with one subscription. */
    MqttTestClient subscriber(String clientId, String filter, int qos) {
        MqttTestClient client = newSession(kept(clientId));
        assertThat(client.subscribe(filter, qos)).isEqualTo(qos);
        return client;
    }

    void publish(String topic, int qos, String... texts) {
        publish(Arrays.stream(texts).map(text -> message(topic, text).qos(qos)).toArray(TestPublish[]::new));
    }

    void publish(TestPublish... messages) {
        MqttTestClient publisher = newSession(clean(""));
        for (TestPublish each : messages) {
            assertThat(publisher.publish(each)).isLessThan(0x80);
        }
        publisher.disconnect();
    }

    JsonNode api(String subject, String body) {
        return request("$JS.API." + subject, body);
    }

    /** Throws if there is no response. In real time it gives up early, since a request can be lost in an election. */
    JsonNode request(String subject, String body) {
        try {
            Connection connection = Nats.connect(broker().clientUri().toString());
            try {
                Duration limit = clock instanceof ManualClock ? Await.LIMIT : Duration.ofSeconds(2);
                return GoJson.tree(Objects.requireNonNull(connection.request(subject, body.getBytes(UTF_8), limit))
                        .getData());
            } finally {
                connection.close();
            }
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    JsonNode streamInfo(String stream) {
        return Await.success(() -> "the info of " + stream, () -> {
            JsonNode info = api("STREAM.INFO." + stream, "");
            info.required("state");
            return info;
        });
    }

    long messages(String stream) {
        return streamInfo(stream).at("/state/messages").asLong();
    }

    /** The number of records, without the markers of deleted ones. */
    long sessions() {
        return api("STREAM.INFO.$MQTT_sess", "{\"subjects_filter\":\">\"}")
                .at("/state/subjects")
                .propertyNames()
                .stream()
                .map(subject -> api("STREAM.MSG.GET.$MQTT_sess", GoJson.compactText(Map.of("last_by_subj", subject))))
                .filter(response -> !response.at("/message/data").asString("").isEmpty())
                .count();
    }

    List<String> consumers(String stream) {
        return api("CONSUMER.NAMES." + stream, "")
                .path("consumers")
                .valueStream()
                .map(JsonNode::asString)
                .toList();
    }

    /** Waits until the stream has no message left. */
    void awaitEmpty(String stream) {
        Await.until(
                () -> "an empty stream: " + streamInfo(stream) + api("CONSUMER.LIST." + stream, ""),
                () -> messages(stream) == 0);
    }

    @Override
    public void close() {
        resume();
        if (broker != null) {
            broker.stop();
            broker = null;
        }
        closeClients();
    }

    void closeClients() {
        clients.forEach(MqttTestClient::close);
        clients.clear();
    }
}
