package dev.natsbroker.broker.mqtt.durability;

import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static dev.natsbroker.broker.mqtt.durability.PacketFlows.take;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.conformance.LoopTurns;
import dev.natsbroker.broker.monitoring.findings.FindingKind;
import dev.natsbroker.broker.monitoring.findings.Findings;
import dev.natsbroker.broker.monitoring.meters.BrokerMeters;
import dev.natsbroker.broker.monitoring.refusals.Counted;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestProperty;
import dev.natsbroker.broker.mqtt.durability.RestartableServer.Ending;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.Await;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The limits of the messages that wait for one session. */
@Tag("full")
class QueueLimitsTest {
    private static final String MESSAGES = "$MQTT_msgs";

    private final RestartableServer server = RestartableServer.onManualClock(1);

    @AfterEach
    void stop() {
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "#", "$share/g/a"})
    void shouldKeepTheNewestMessagesOfAnAbsentDevice(String filter) {
        server.mqtt("max_queued_messages: 3").start();
        leave(server.subscriber("absent", filter, 1));

        server.publish("a", 1, numbers(1, 10));

        awaitMessages(3);
        assertThat(take(server.resumeSession("absent"), 3)).containsExactly("8", "9", "10");
        server.awaitEmpty(MESSAGES);
    }

    @Test
    void shouldTellTheOperatorWhatIsDropped() {
        server.mqtt("max_queued_messages: 3").start();
        leave(server.subscriber("absent", "a", 1));

        server.publish("a", 1, numbers(1, 10));

        awaitMessages(3);
        assertThat(consumer().path("num_dropped").asLong()).isEqualTo(7);
        assertThat(server.warnings()).singleElement().asString().contains("\"absent\" at mqtt max_queued_messages");
        assertThat(new Findings(server.broker().view()).ofSystem())
                .filteredOn(finding -> finding.kind() == FindingKind.MQTT_QUEUE_FULL)
                .singleElement()
                .satisfies(finding -> assertThat(finding.cause())
                        .contains("\"absent\" has lost 7 messages at mqtt max_queued_messages"));
        MeterRegistry registry = new SimpleMeterRegistry();
        try (BrokerMeters meters = new BrokerMeters(server.broker().view())) {
            meters.bindTo(registry);
            assertThat(registry.get("nats.broker.jetstream.mqtt.queue.dropped")
                            .functionCounter()
                            .count())
                    .isEqualTo(7);
        }
        Counted.assertCounted(server.broker().view().refusals(), RefusalCause.MQTT_QUEUE_FULL);

        server.mqtt("max_queued_messages: 100").reload();
        awaitLimit("100");
        server.publish("a", 1, numbers(1, 10));
        awaitMessages(13);
        server.closeClients();
        server.advance(Duration.ofMinutes(15));
        assertThat(new Findings(server.broker().view()).ofSystem()).isEmpty();
    }

    @Test
    void shouldLimitTheBytesWithoutCountingExpiredMessages() {
        server.mqtt("max_queued_bytes: 35000").start();
        leave(server.subscriber("absent", "a", 1));
        String large = "x".repeat(10_000);
        server.publish("a", 1, "1" + large);
        server.publish(message("a", large + large).qos(1).with(TestProperty.MESSAGE_EXPIRY, 2));
        server.publish("a", 1, "2" + large);
        awaitMessages(2);
        server.advanceUntil("the expiry", () -> server.messages(MESSAGES) == 1);

        server.publish("a", 1, "3" + large, "4" + large);

        assertThat(take(server.resumeSession("absent"), 3))
                .extracting(text -> text.charAt(0))
                .containsExactly('2', '3', '4');
    }

    @Test
    void shouldDropWhatIsTooOld() {
        server.mqtt("max_queued_age: 1h").start();
        leave(server.subscriber("absent", "a", 1));
        server.publish("a", 1, "old");
        server.advance(Duration.ofMinutes(40));
        server.publish("a", 1, "new");

        server.advance(Duration.ofMinutes(21));

        awaitMessages(1);
        assertThat(take(server.resumeSession("absent"), 1)).containsExactly("new");
    }

    @Test
    void shouldResendWhatWasInFlightAndNotWhatOnlyAnApplicationStillNeeds() {
        server.mqtt("max_queued_messages: 2").start();
        MqttTestClient device = server.subscriber("device", "a", 2);
        server.api(
                "CONSUMER.CREATE.$MQTT_msgs.share_prices",
                "{\"stream_name\":\"$MQTT_msgs\",\"config\":{\"durable_name\":\"share_prices\",\"ack_policy\":\"explicit\"}}");
        server.publish("a", 2, "1");
        TestPacket inFlight = device.receive();
        leave(device);

        server.publish("a", 2, numbers(2, 9));

        for (int resumed = 0; resumed < 2; resumed++) {
            device = server.resumeSession("device");
            assertThat(device.receive())
                    .extracting(TestPacket::id, TestPacket::text)
                    .containsExactly(inFlight.id(), "1");
            assertThat(device.receive().text()).isEqualTo("8");
            assertThat(device.receive().text()).isEqualTo("9");
            leave(device);
        }
        assertThat(server.api("CONSUMER.INFO.$MQTT_msgs.share_prices", "")
                        .path("num_pending")
                        .asLong())
                .isEqualTo(9);
    }

    @Test
    void shouldLimitADeviceThatStopsAcknowledgingAndNoOther() {
        server.mqtt("max_queued_messages: 2, max_ack_pending: 2").start();
        MqttTestClient stalled = server.subscriber("stalled", "a", 1);
        MqttTestClient healthy = server.subscriber("healthy", "a", 1);

        for (String number : numbers(1, 9)) {
            server.publish("a", 1, number);
            assertThat(take(healthy, 1)).containsExactly(number);
        }

        awaitMessages(4);
        assertThat(take(stalled, 4)).containsExactly("1", "2", "8", "9");
        server.awaitEmpty(MESSAGES);
    }

    @ParameterizedTest
    @EnumSource(names = {"STOP", "POWER_CUT"})
    void shouldGoOnAfterARestart(Ending ending) {
        server.mqtt("max_queued_messages: 3").start();
        leave(server.subscriber("absent", "a", 1));
        server.publish("a", 1, numbers(1, 6));
        server.publish("other", 1, "makes the last drop durable");

        server.restart(ending);
        server.publish("a", 1, "7");

        awaitMessages(3);
        assertThat(take(server.resumeSession("absent"), 3)).containsExactly("5", "6", "7");
    }

    @Test
    void shouldShrinkALongerQueueOnlyAsMessagesArrive() {
        leave(server.start().subscriber("absent", "a", 1));
        server.publish("a", 1, numbers(1, 40));

        server.mqtt("max_queued_messages: 3").restart(Ending.STOP);
        awaitLimit("3");
        assertThat(server.messages(MESSAGES)).isEqualTo(40);
        server.publish("a", 1, "41", "42");

        awaitMessages(38);
        assertThat(take(server.resumeSession("absent"), 38)).containsExactly(numbers(5, 42));
    }

    @Test
    void shouldApplyReloadedLimits() {
        server.mqtt("max_queued_messages: 1").start();
        leave(server.subscriber("absent", "a", 1));

        server.mqtt("max_queued_messages: -1").reload();
        awaitLimit("-1");
        server.publish("a", 1, numbers(1, 3));

        assertThat(take(server.resumeSession("absent"), 3)).containsExactly("1", "2", "3");
    }

    @Test
    void shouldNotTakeBackTheLimitsOfAnotherServer() {
        server.mqtt("max_queued_messages: 1").start();
        server.newSession(clean("")).disconnect();
        server.mqtt("max_queued_messages: 2").reload();
        awaitLimit("2");

        String config = server.streamInfo(MESSAGES).path("config").toString();
        server.api("STREAM.UPDATE." + MESSAGES, config.replace("messages\":\"2\"", "messages\":\"7\""));
        int[] seconds = {0};
        server.advanceUntil("some sweeps", () -> ++seconds[0] > 15);

        assertThat(limit()).isEqualTo("7");
    }

    /** The session stops reading after its socket has closed, and a message in between would be in flight instead of queued. */
    private void leave(MqttTestClient device) {
        device.disconnect();
        LoopTurns.await(server.broker());
    }

    private JsonNode consumer() {
        return server.api("CONSUMER.LIST." + MESSAGES, "").at("/consumers/0");
    }

    private String limit() {
        return server.streamInfo(MESSAGES)
                .at("/config/metadata/mqtt.max_queued_messages")
                .asString("");
    }

    private void awaitLimit(String messages) {
        server.advanceUntil("the limit " + messages, () -> limit().equals(messages));
    }

    private void awaitMessages(long count) {
        Await.until(
                () -> count + " messages: " + server.streamInfo(MESSAGES), () -> server.messages(MESSAGES) == count);
    }

    private static String[] numbers(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(Integer::toString).toArray(String[]::new);
    }
}
