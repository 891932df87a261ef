package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestPublish;
import dev.natsbroker.broker.runtime.Await;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many subscriptions, sessions and messages. */
@Tag("full")
class DeviceScaleTest extends MqttWire {

    @Test
    void shouldKeep2000SubscriptionsInOneSession() {
        MqttTestClient client = connect(V5, kept("id"));
        for (int first = 0; first < 2000; first += 50) {
            List<String> filters = IntStream.range(first, first + 50)
                    .mapToObj(i -> "home/" + i + (i % 2 == 0 ? "" : "/#"))
                    .toList();
            assertThat(client.subscribe(filters, 1, new TestBytes()).codes()).containsOnly(1);
        }
        client.disconnect();

        publishMany(connect(V3), 2000, i -> message("home/" + i, "" + i).qos(1));

        assertInOrder(connect(V5, kept("id")), 2000);
    }

    @Test
    void shouldSendRetainedMessagesForMoreNewFiltersThanARecordHolds() {
        publish(V3, message("home/floor/room/device/0", "x").qos(1).retain());
        MqttTestClient client = connect(V5, kept("id"));
        List<String> filters = IntStream.range(0, 3500)
                .mapToObj(i -> "home/floor/room/device/" + i + "/#")
                .toList();

        assertThat(client.subscribe(filters, 1, new TestBytes()).codes()).containsOnly(1);

        assertThat(drainTexts(client)).containsExactly("x");
    }

    @Test
    void shouldKeepMoreThan1000SessionsWithQos1() {
        IntStream.range(0, 1100)
                .forEach(i -> subscribed(connect(V3, kept("id" + i)), "all", 1).disconnect());

        publish(V3, message("all", "x").qos(1));

        assertThat(drainTexts(connect(V3, kept("id1099")))).containsExactly("x");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldSend20000RetainedMessagesBeforeANewerOne(int qos) {
        start("", "max_pending: 2MB");
        publishMany(
                connect(V3),
                20_000,
                i -> message("a/" + i, new byte[500]).qos(qos).retain());

        MqttTestClient client = subscriber(V5, "a/#", qos);
        publish(V3, message("a/19999", "newer").qos(qos));

        List<TestPacket> received = drain(client);
        assertThat(received.size()).isEqualTo(20_001);
        assertThat(received.stream().map(TestPacket::topic).distinct().count()).isEqualTo(20_000);
        assertThat(received.get(20_000).text()).isEqualTo("newer");
    }

    @Test
    void shouldNotReuseTheIdOfAnUnacknowledgedMessage() {
        MqttTestClient client = subscriber(V5, "a", 1);
        publish(V3, message("a", "held").qos(1));
        TestPacket held = client.receive();
        int idsOfStoredMessages = 49_139;

        publishMany(client, idsOfStoredMessages - 1, i -> message("b", "").qos(1));
        client.publish("a", "same id", 1);
        client.publish("b", "", 1);

        assertThat(client.ping()).isEmpty();
        client.acknowledge(held);
        assertThat(client.receive().id()).isEqualTo(held.id());
    }

    @Test
    void shouldCloseASubscriberThatDoesNotReadQos0() {
        start("", "max_pending: 2MB");
        subscriber(V3, "a", 0);
        MqttTestClient publisher = connect(V3);

        CompletableFuture<Void> sent =
                CompletableFuture.runAsync(() -> publishMany(publisher, 400, i -> message("a", new byte[65_536])));
        advanceUntil("the end of the publisher", sent::isDone);

        assertThat(sent).isCompleted();
        assertThat(broker().view().clients().slowConsumers()).isOne();
    }

    @Test
    void shouldDeliverABacklogBeyondMaxPendingToALateReader() {
        start("", "max_pending: 2MB");
        MqttTestClient late = subscribed(connect(V3, kept("id")), "a", 1);

        publishMany(connect(V3), 400, i -> message("a", i + " ".repeat(65_536)).qos(1));

        CompletableFuture<Void> read = CompletableFuture.runAsync(() -> assertInOrder(late, 400));
        Await.until("the backlog", () -> {
            // Ends the pauses of the consumer, long before a heartbeat or ack_wait.
            advance(Duration.ofMillis(2));
            return read.isDone();
        });
        assertThat(read).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void shouldKeepTheOrderOfEachPublisherAcrossEventLoops(int qos) {
        List<MqttTestClient> subscribers = Stream.of(V3, V3, V5, V5)
                .map(version -> subscriber(version, "a/+", qos))
                .toList();
        List<MqttTestClient> publishers =
                Stream.of(V3, V3, V5, V5).map(this::connect).toList();

        IntStream.range(0, 4)
                .parallel()
                .forEach(p -> publishMany(
                        publishers.get(p), 250, i -> message("a/" + p, "" + i).qos(qos)));

        for (MqttTestClient subscriber : subscribers) {
            Map<String, Integer> counts = new HashMap<>();
            for (TestPacket received : drain(subscriber)) {
                assertThat(received.text()).isEqualTo("%d", counts.merge(received.topic(), 1, Integer::sum) - 1);
            }
            assertThat(counts.values()).containsExactly(250, 250, 250, 250);
        }
    }

    private static void publishMany(MqttTestClient publisher, int count, Function<Integer, TestPublish> messages) {
        for (int sent = 0; sent < count; ) {
            TestBytes batch = new TestBytes();
            for (int id = 1; id <= 250 && sent < count; id++) {
                batch.raw(messages.apply(sent++).toPacket(publisher.version(), id));
            }
            publisher.send(batch.toArray());
            publisher
                    .ping()
                    .forEach(unread -> assertThat(publisher.next().code()).isZero());
        }
    }

    private static void assertInOrder(MqttTestClient client, int count) {
        for (int i = 0; i < count; i++) {
            assertThat(client.acknowledge(client.receive()).text().strip()).isEqualTo("%d", i);
        }
    }
}
