package dev.natsbroker.broker.mqtt.durability;

import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static dev.natsbroker.broker.mqtt.durability.PacketFlows.take;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.conformance.LoopTurns;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.durability.RestartableServer.Ending;
import dev.natsbroker.broker.runtime.Await;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.node.ObjectNode;

/** Queues leave space for publishers. If they have no limit, whoever fetches or gives up the messages that fill the storage gets in. */
@Tag("full")
class FullStorageTest {
    private static final String MESSAGES = "$MQTT_msgs";
    private static final int LIMIT_BYTES = 1 << 20;
    private static final int RESERVE_BYTES = 256 << 10;

    enum Limit {
        STREAM,
        ACCOUNT,
        SERVER
    }

    private final RestartableServer server = RestartableServer.onManualClock(1);

    @AfterEach
    void stop() {
        server.close();
    }

    private void limit(Limit limit, int bytes) {
        if (limit == Limit.ACCOUNT) {
            server.with("accounts { A { jetstream: {max_file: " + bytes + "}, users: [{user: u}] } }, no_auth_user: u");
        } else if (limit == Limit.SERVER) {
            server.jetStream("max_file_store: " + bytes);
        }
    }

    private void limitStream(String key, int value) {
        ObjectNode config = (ObjectNode) server.streamInfo(MESSAGES).path("config");
        server.api("STREAM.UPDATE." + MESSAGES, config.put(key, value).toString());
    }

    private void leave(String device, String filter) {
        server.subscriber(device, filter, 1).disconnect();
        LoopTurns.await(server.broker());
    }

    /** Returns the number of messages that wait for the collector. */
    private int fill(Limit limit, int collectorExpirySeconds) {
        limit(limit, LIMIT_BYTES);
        server.mqtt("max_queued_bytes: -1").start();
        MqttTestClient collector = server.newSession(kept("collector", collectorExpirySeconds));
        assertThat(collector.subscribe("meters/#", 2)).isEqualTo(2);
        collector.disconnect();
        if (limit == Limit.STREAM) {
            limitStream("max_bytes", LIMIT_BYTES);
        }
        MqttTestClient meter = server.newSession(clean("meter"));
        int stored = 0;
        for (int size : new int[] {100_000, 10_000, 1_000, 1}) {
            while (meter.publish(message("meters/1", new byte[size]).qos(2)) == 0) {
                stored++;
            }
        }
        return stored;
    }

    @ParameterizedTest
    @EnumSource
    void shouldCutTheLongestQueuesBeforeAPublisherIsRefused(Limit limit) {
        limit(limit, LIMIT_BYTES);
        server.start();
        leave("sleeper", "rare");
        server.publish("rare", 1, "1", "2", "3");
        if (limit == Limit.STREAM) {
            limitStream("max_bytes", LIMIT_BYTES);
        }

        for (int camera = 0; camera < 6; camera++) {
            leave("viewer" + camera, "camera/" + camera);
            for (int picture = 0; picture < 45; picture++) {
                server.publish("camera/" + camera, 1, picture + "x".repeat(20_000));
            }
        }

        assertThat(take(server.resumeSession("sleeper"), 3)).containsExactly("1", "2", "3");
        assertThat(server.warnings()).anyMatch(line -> line.contains("\"viewer0\" at the storage limit"));
    }

    @Test
    void shouldKeepTheNewestMessagesWithinTheStreamsNumberOfMessages() {
        server.start();
        leave("absent", "a");
        limitStream("max_msgs", 20);

        IntStream.rangeClosed(1, 100).forEach(number -> server.publish("a", 1, Integer.toString(number)));

        Await.until(() -> "a cut", () -> server.messages(MESSAGES) < 20);
        MqttTestClient device = server.resumeSession("absent");
        int first = Integer.parseInt(take(device, 1).get(0));
        assertThat(first).isBetween(81, 90);
        assertThat(take(device, 100 - first)).endsWith("100");
    }

    /** Sends numbered messages of different sizes in one write, in the version that cannot be told of a refusal. */
    private MqttTestClient burst(int count, int qos) {
        MqttTestClient publisher = server.connect(MqttTestClient.V3, clean("burst"), false);
        ByteArrayOutputStream packets = new ByteArrayOutputStream();
        for (int id = 1; id <= count; id++) {
            packets.writeBytes(
                    message("a", id + " ".repeat(id % 7 * 50)).qos(qos).toPacket(MqttTestClient.V3, id));
        }
        publisher.send(packets.toByteArray());
        return publisher;
    }

    private static List<Integer> numbers(MqttTestClient device, long count) {
        return take(device, (int) count).stream()
                .map(text -> Integer.valueOf(text.strip()))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"max_msgs, 20, 1", "max_msgs, 20, 2", "max_msgs, 200, 1", "max_bytes, 10000, 1", "account, 20000, 1"})
    void shouldKeepTheEndOfABurstForAnAbsentDevice(String key, int max, int qos) {
        limit(key.equals("account") ? Limit.ACCOUNT : Limit.STREAM, max);
        server.start();
        leave("absent", "a");
        if (!key.equals("account")) {
            limitStream(key, max);
        }

        MqttTestClient publisher = burst(500, qos);

        IntStream.rangeClosed(1, 500)
                .forEach(id -> publisher.expect(qos == 1 ? TestPacket.Type.PUBACK : TestPacket.Type.PUBREC, id));
        MqttTestClient device = server.resumeSession("absent");
        int first = numbers(device, 1).get(0);
        assertThat(first).isGreaterThan(300);
        assertThat(numbers(device, 500 - first)).isSorted().endsWith(500);
    }

    @ParameterizedTest
    @CsvSource({"max_msgs, 20", "max_bytes, 10000"})
    void shouldSlowABurstToThePaceOfAConnectedDevice(String key, int max) {
        server.start();
        MqttTestClient device = server.subscriber("present", "a", 1);
        server.publish("a", 1, "0");
        take(device, 1);
        limitStream(key, max);

        MqttTestClient publisher = burst(300, 1);

        assertThat(numbers(device, 300)).isSorted().doesNotHaveDuplicates();
        IntStream.rangeClosed(1, 300).forEach(id -> publisher.expect(TestPacket.Type.PUBACK, id));
    }

    @Test
    void shouldRefuseAPublishIfNoSessionMakesSpace() {
        server.mqtt("js_api_timeout: 1h").start();
        MqttTestClient silent = server.subscriber("silent", "a", 1);
        server.publish("a", 1, "1", "2");
        silent.expect(TestPacket.Type.PUBLISH);
        silent.expect(TestPacket.Type.PUBLISH);
        limitStream("max_msgs", 2);
        MqttTestClient publisher = server.newSession(clean(""));

        publisher.send(message("a", "3").qos(1), 1);
        server.advanceUntil(
                "the refusal", () -> server.warnings().stream().anyMatch(line -> line.contains("not stored")));

        assertThat(publisher.expect(TestPacket.Type.PUBACK, 1).code()).isEqualTo(0x97);
        assertThat(publisher.publish("a", "4", 1)).as("without waiting again").isEqualTo(0x97);
    }

    @Test
    void shouldMakeSpaceInAStorageThatIsFullAlready() {
        fill(Limit.ACCOUNT, 3_600);
        server.mqtt("").restart(Ending.STOP);
        MqttTestClient meter = server.newSession(clean("meter"));

        server.advanceUntil("a publish is stored", () -> meter.publish("meters/1", "x".repeat(50_000), 1) == 0);

        assertThat(server.messages(MESSAGES)).isGreaterThan(5);
    }

    @Test
    void shouldNotEmptyAQueueOfMessagesThatAnApplicationKeepsAnyway() {
        limit(Limit.ACCOUNT, LIMIT_BYTES);
        server.start();
        leave("absent", "a");
        server.api(
                "CONSUMER.CREATE." + MESSAGES + ".audit",
                "{\"stream_name\":\"$MQTT_msgs\",\"config\":{\"durable_name\":\"audit\",\"ack_policy\":\"explicit\"}}");
        server.publish("a", 1, "1", "2", "3");
        MqttTestClient publisher = server.newSession(clean(""));

        assertThat(IntStream.range(0, 100).anyMatch(i -> publisher.publish("b", "x".repeat(20_000), 1) == 0x97))
                .isTrue();

        assertThat(take(server.resumeSession("absent"), 3)).containsExactly("1", "2", "3");
    }

    @ParameterizedTest
    @EnumSource
    void shouldLetTheReaderFetchItsMessages(Limit limit) {
        int stored = fill(limit, 3_600);

        assertThat(take(server.resumeSession("collector"), stored)).hasSize(stored);

        server.awaitEmpty(MESSAGES);
    }

    @ParameterizedTest
    @EnumSource(names = {"ACCOUNT", "SERVER"})
    void shouldLetTheReaderInFarBeyondALoweredLimit(Limit limit) {
        int stored = fill(limit, 3_600);
        limit(limit, LIMIT_BYTES / 8);
        server.restart(Ending.STOP);

        assertThat(take(server.resumeSession("collector"), stored)).hasSize(stored);
    }

    @ParameterizedTest
    @EnumSource(names = {"ACCOUNT", "SERVER"})
    void shouldLetTheReaderUnsubscribe(Limit limit) {
        fill(limit, 3_600);
        MqttTestClient collector = server.resumeSession("collector");

        assertThat(collector.unsubscribe("meters/#").code()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"ACCOUNT", "SERVER"})
    void shouldEndTheSessionAtACleanStart(Limit limit) {
        fill(limit, 3_600);

        server.newSession(clean("collector"));

        server.awaitEmpty(MESSAGES);
    }

    @ParameterizedTest
    @EnumSource(names = {"ACCOUNT", "SERVER"})
    void shouldEndTheSessionAtItsExpiry(Limit limit) {
        fill(limit, 5);

        server.advanceUntil("the expiry", () -> server.sessions() == 0 && server.messages(MESSAGES) == 0);
    }

    @ParameterizedTest
    @EnumSource
    void shouldAcceptAMessageThatNoSessionNeeds(Limit limit) {
        fill(limit, 3_600);

        assertThat(server.newSession(clean("")).publish("other", "x".repeat(1_000), 1))
                .isLessThan(0x80);
    }

    @ParameterizedTest
    @EnumSource(names = {"ACCOUNT", "SERVER"})
    void shouldBoundWhatAnApplicationStoresAmongTheRecords(Limit limit) {
        fill(limit, 3_600);
        String payload = "x".repeat(20_000);

        long stored = IntStream.range(0, 30)
                .filter(i -> !server.request("$MQTT.sess.own.key" + i, payload).has("error"))
                .count();

        assertThat(stored).isBetween(1L, (long) RESERVE_BYTES / 2 / payload.length());
        assertThat(take(server.resumeSession("collector"), 1)).hasSize(1);
    }
}
