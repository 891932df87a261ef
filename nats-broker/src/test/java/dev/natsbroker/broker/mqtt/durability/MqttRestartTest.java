package dev.natsbroker.broker.mqtt.durability;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestPacket.Type.PUBCOMP;
import static dev.natsbroker.broker.mqtt.TestPacket.Type.PUBREC;
import static dev.natsbroker.broker.mqtt.TestPacket.Type.PUBREL;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static dev.natsbroker.broker.mqtt.durability.PacketFlows.take;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestProperty;
import dev.natsbroker.broker.mqtt.TestPublish;
import dev.natsbroker.broker.mqtt.durability.RestartableServer.Ending;
import dev.natsbroker.broker.runtime.Await;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What devices find after their server has stopped, was killed or has lost its power. */
@Tag("full")
class MqttRestartTest {

    private final RestartableServer server = RestartableServer.onManualClock(1).start();

    @AfterEach
    void stop() {
        server.close();
    }

    @ParameterizedTest
    @EnumSource
    void shouldResendUnacknowledgedMessagesFirstAndWithTheirIds(Ending ending) {
        MqttTestClient device = server.subscriber("device", "a/#", 1);
        device.subscribe("live", 0);
        device.subscribe("gone", 1);
        device.unsubscribe("gone");
        server.publish("a/b", 1, "1", "2");
        List<TestPacket> unacknowledged = List.of(device.receive(), device.receive());

        server.restart(ending);
        server.publish("gone", 1, "unwanted");
        server.publish("a", 1, "3");

        MqttTestClient back = server.resumeSession("device");
        unacknowledged.forEach(original -> PacketFlows.expectAgain(back, original));
        assertThat(take(back, 1)).containsExactly("3");
        server.publish("live", 0, "4");
        assertThat(take(back, 1)).containsExactly("4");
        server.awaitEmpty("$MQTT_msgs");
    }

    @ParameterizedTest
    @EnumSource
    void shouldResendTheReleaseInsteadOfTheMessage(Ending ending) {
        MqttTestClient device = server.subscriber("device", "a", 2);
        server.publish("a", 2, "1");
        int packetId = PacketFlows.receiveWithoutCompletion(device);

        server.restart(ending);
        server.publish("a", 2, "2");

        device = server.resumeSession("device");
        assertThat(device.next()).extracting(TestPacket::type, TestPacket::id).containsExactly(PUBREL, packetId);
        device.send(PUBCOMP, packetId);
        assertThat(take(device, 1)).containsExactly("2");
    }

    /** MQTT-4.6.0-4. */
    @ParameterizedTest
    @EnumSource
    void shouldResendReleasesInTheOrderOfTheirReceipts(Ending ending) {
        MqttTestClient device = server.subscriber("device", "a", 2);
        server.publish("a", 2, "1", "2", "3");
        int first = device.receive().id();
        int second = device.receive().id();
        List<Integer> receipts = List.of(device.receive().id(), first, second);
        for (int packetId : receipts) {
            device.send(PUBREC, packetId);
            device.expect(PUBREL);
        }

        server.restart(ending);

        MqttTestClient back = server.resumeSession("device");
        assertThat(Stream.generate(() -> back.expect(PUBREL).id()).limit(3)).containsExactlyElementsOf(receipts);
    }

    @ParameterizedTest
    @EnumSource
    void shouldTellARepeatedPublishFromANewOneWithItsId(Ending ending) {
        server.subscriber("reader", "a", 2).disconnect();
        PacketFlows.publishWithoutRelease(server.newSession(kept("writer")), message("a", "same"), 7);

        server.restart(ending);
        server.advance(Duration.ofHours(1));
        MqttTestClient writer = server.resumeSession("writer");
        PacketFlows.publishWithoutRelease(writer, message("a", "same").dup(), 7);
        PacketFlows.release(writer, 7);
        server.restart(ending);
        PacketFlows.publishWithoutRelease(
                server.resumeSession("writer"), message("a", "same").dup(), 7);
        server.publish("a", 2, "end");

        assertThat(take(server.resumeSession("reader"), 3)).containsExactly("same", "same", "end");
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepRetainedMessagesAndTheirRemoval(Ending ending) {
        server.publish(
                retained("r/removed", "old"),
                retained("r/kept", "old"),
                retained("r/kept", "new"),
                retained("r/removed", ""));

        server.restart(ending);

        MqttTestClient device = server.subscriber("device", "r/+", 1);
        server.publish("r/end", 1, "end");
        assertThat(take(device, 2)).containsExactly("new", "end");
    }

    @ParameterizedTest
    @EnumSource
    void shouldResendAnUnacknowledgedRetainedMessage(Ending ending) {
        server.publish(retained("r", "state"));
        TestPacket original = server.subscriber("device", "r", 1).receive();

        server.restart(ending);

        PacketFlows.expectAgain(server.resumeSession("device"), original);
    }

    @ParameterizedTest
    @EnumSource
    void shouldPublishTheWillAndRemoveACleanSession(Ending ending) {
        server.subscriber("watcher", "will", 1).disconnect();
        server.newSession(clean("polite").will(message("will", "polite").qos(1)))
                .disconnect();
        Await.until("the removal of its record", () -> server.sessions() == 1);
        server.newSession(clean("device").will(message("will", "gone").qos(1))).subscribe("a", 1);

        server.restart(ending);

        server.advanceUntil("the removal of the session", () -> server.sessions() == 1);
        server.publish("will", 1, "end");
        assertThat(take(server.resumeSession("watcher"), 2)).containsExactly("gone", "end");
        Await.until(
                "only the watcher's consumer",
                () -> server.consumers("$MQTT_msgs").size() == 1);
    }

    @ParameterizedTest
    @EnumSource
    void shouldPublishADelayedWillUnlessTheDeviceReturns(Ending ending) {
        server.subscriber("watcher", "will", 1).disconnect();
        for (String id : List.of("returns", "stays away")) {
            server.newSession(kept(id).will(message("will", id).qos(1).with(TestProperty.WILL_DELAY, 60)));
        }

        server.restart(ending);
        server.advance(Duration.ofSeconds(30));
        server.resumeSession("returns");
        server.publish("will", 1, "before");

        server.advanceUntil("the will", () -> server.messages("$MQTT_msgs") > 1);
        server.publish("will", 1, "end");
        assertThat(take(server.resumeSession("watcher"), 3)).containsExactly("before", "stays away", "end");
    }

    @ParameterizedTest
    @EnumSource
    void shouldExpireASessionWithItsMessages(Ending ending) {
        server.newSession(kept("short", 10)).subscribe("a", 1);
        server.newSession(kept("long", 1_000_000)).disconnect();
        server.publish("a", 1, "1");

        server.restart(ending);

        server.advanceUntil("the expiry", () -> server.sessions() == 1);
        server.awaitEmpty("$MQTT_msgs");
        server.newSession(kept("short"));
        server.resumeSession("long");
    }

    @Test
    void shouldApplyANewMaximumExpiryToAbsentDevicesAndFreeAFullStore() {
        server.with("accounts { A { jetstream: {max_file: 64KB}, users: [{user: u}] } }, no_auth_user: u")
                .mqtt("max_queued_bytes: -1")
                .restart(Ending.STOP);
        server.subscriber("device", "a", 1).disconnect();
        MqttTestClient publisher = server.newSession(clean(""));
        assertThat(IntStream.range(0, 2000).anyMatch(i -> publisher.publish("a", "x".repeat(20), 1) == 0x97))
                .isTrue();

        server.mqtt("max_session_expiry: 10s").restart(Ending.STOP);

        server.advanceUntil("the expiry", () -> server.sessions() == 0);
        server.awaitEmpty("$MQTT_msgs");
    }

    @Test
    void shouldCountDowntimeTowardsTheExpiry() {
        server.newSession(kept("device", 600));

        server.end(Ending.STOP);
        server.advance(Duration.ofSeconds(601));

        assertThat(server.start().open(V5).connect(kept("device")).sessionPresent())
                .isFalse();
    }

    @Test
    void shouldNotBringBackASessionThatACleanStartHasEnded() {
        server.subscriber("device", "a", 1).disconnect();
        server.publish("a", 1, "old");
        server.newSession(clean("device"));

        server.restart(Ending.POWER_CUT);

        MqttTestClient device = server.subscriber("device", "a", 1);
        server.publish("a", 1, "new");
        assertThat(take(device, 1)).containsExactly("new");
        server.awaitEmpty("$MQTT_msgs");
    }

    @Test
    void shouldKeepTheMessagesOfASharedSubscription() {
        server.subscriber("worker", "$share/g/jobs", 1).disconnect();
        server.publish("jobs", 1, "1", "2");

        server.restart(Ending.POWER_CUT);

        assertThat(take(server.resumeSession("worker"), 2)).containsExactly("1", "2");
    }

    @Test
    void shouldPassOnTheJobOfAWorkerWhoseServerHasFailed() {
        MqttTestClient lost = server.subscriber("lost", "$share/g/jobs", 1);
        server.publish("jobs", 1, "1");
        lost.receive();

        server.restart(Ending.KILL);

        MqttTestClient worker = server.subscriber("worker", "$share/g/jobs", 1);
        server.advanceUntil("ack_wait", () -> !worker.ping().isEmpty());
        assertThat(take(worker, 1)).containsExactly("1");
    }

    @Test
    void shouldReleaseInOrderWhatSharesOneWriteOfTheRecord() {
        MqttTestClient device = server.subscriber("device", "a", 2);
        server.publish("a", 2, "1", "2", "3", "4", "5");
        List<Integer> packetIds =
                Stream.generate(() -> device.receive().id()).limit(5).toList();

        server.pause();
        packetIds.forEach(packetId -> device.send(PUBREC, packetId));
        server.resume();

        packetIds.forEach(packetId -> assertThat(device.expect(PUBREL).id()).isEqualTo(packetId));
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "$share/g/b"})
    void shouldNotKeepASubscriptionForWhichTheAccountHadNoConsumer(String filter) {
        server.with(
                        "accounts { A { jetstream { max_consumers: 1 }, users: [{user: a, password: a}] } }, no_auth_user: a")
                .restart(Ending.STOP);
        server.subscriber("first", "a", 1);
        MqttTestClient second = server.subscriber("second", "live", 0);

        second.send(new TestBytes()
                .raw(new TestBytes().u16(9).u8(0).string(filter).u8(1).toPacket(0x82))
                .raw(new TestBytes()
                        .u16(10)
                        .u8(0)
                        .string("in the same read")
                        .u8(0)
                        .toPacket(0x82))
                .toArray());
        assertThat(second.next().code()).isEqualTo(0x97);
        assertThat(second.next().code()).isZero();
        server.restart(Ending.KILL);

        second = server.resumeSession("second");
        second.ping();
        server.publish("live", 0, "served");
        assertThat(take(second, 1)).containsExactly("served");
    }

    @Test
    void shouldCollectNothingForASubscriptionThatEndedAfterACrash() {
        server.subscriber("device", "a", 1);
        server.publish("other", 1, "raises the sequence");
        server.restart(Ending.KILL);

        MqttTestClient device = server.resumeSession("device");
        device.unsubscribe("a");
        device.disconnect();

        Await.until("no consumer", () -> server.consumers("$MQTT_msgs").isEmpty());
    }

    @Test
    void shouldResumeFiltersThatCoverAndOverlapEachOther() {
        server.newSession(kept("device"))
                .subscribe(List.of("a/#", "a/+", "a/b/#", "+/b", "+/+/c", "a/b"), 1, new TestBytes());
        server.publish("a/b", 1, "1", "2");

        server.restart(Ending.KILL);

        assertThat(take(server.resumeSession("device"), 2)).containsExactly("1", "2");
    }

    private static TestPublish retained(String topic, String text) {
        return message(topic, text).qos(1).retain();
    }
}
