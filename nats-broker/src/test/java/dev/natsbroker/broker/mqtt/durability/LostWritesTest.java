package dev.natsbroker.broker.mqtt.durability;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestPacket.Type.PUBACK;
import static dev.natsbroker.broker.mqtt.TestPacket.Type.PUBCOMP;
import static dev.natsbroker.broker.mqtt.TestPacket.Type.PUBREC;
import static dev.natsbroker.broker.mqtt.TestPacket.Type.PUBREL;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static dev.natsbroker.broker.mqtt.durability.PacketFlows.take;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.store.MqttCounters;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Subscription;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** Messages that get lost on the way to their stream, as those to a failed leader do. Here the stream does not listen to them for a while. */
@Tag("full")
class LostWritesTest {

    private final RestartableServer server = RestartableServer.onManualClock(1)
            .with("leafnodes { listen: '127.0.0.1:-1' }")
            .start();

    private Connection nats;
    private MqttTestClient publisher;

    @BeforeEach
    void connect() throws Exception {
        nats = Nats.connect(server.broker().clientUri().toString());
        publisher = server.connect(V3, clean("publisher"), false);
    }

    @AfterEach
    void stop() throws InterruptedException {
        nats.close();
        server.close();
    }

    @Test
    void shouldRepeatALostMessageAndThoseThatHaveOvertakenIt() throws Exception {
        MqttTestClient subscriber = server.subscriber("subscriber", "+", 1);
        listenOnlyTo("$MQTT_msgs", "$MQTT.msgs.stored");
        swallow("$MQTT.msgs.lost");

        publisher.send(message("lost", "1").qos(1), 1);
        publisher.send(message("stored", "2").qos(1), 2);
        assertThat(take(subscriber, 1)).containsExactly("2");
        listenOnlyTo("$MQTT_msgs", "$MQTT.msgs.>");
        advanceUntilStored("$MQTT_msgs", 3);

        assertThat(publisher.next().id()).isEqualTo(1);
        assertThat(publisher.next().id()).isEqualTo(2);
        assertThat(take(subscriber, 2)).containsExactly("1", "2");
    }

    @Test
    void shouldEndWithTheNewestRetainedMessage() throws Exception {
        listenOnlyTo("$MQTT_rmsgs", "$MQTT.rmsgs.other");
        Subscription lost = swallow("$MQTT.rmsgs.state");
        publisher.send(message("state", "old").qos(1).retain(), 1);
        assertThat(lost.nextMessage(Await.LIMIT)).isNotNull();
        listenOnlyTo("$MQTT_rmsgs", "$MQTT.rmsgs.>");

        publisher.send(message("state", "new").qos(1).retain(), 2);
        Await.until("the newer message", () -> server.messages("$MQTT_rmsgs") == 1);
        advanceUntilStored("$MQTT_rmsgs", 3);

        publisher.expect(PUBACK, 1);
        publisher.expect(PUBACK, 2);
        assertThat(take(server.subscriber("late", "state", 1), 1)).containsExactly("new");
    }

    @Test
    void shouldRepeatALastMessageThatGetsNoResponse() throws Exception {
        server.subscriber("subscriber", "+", 1);
        listenOnlyTo("$MQTT_msgs", "$MQTT.msgs.other");
        Subscription lost = swallow("$MQTT.msgs.lost");
        publisher.send(message("lost", "1").qos(1), 1);
        assertThat(lost.nextMessage(Await.LIMIT)).isNotNull();
        listenOnlyTo("$MQTT_msgs", "$MQTT.msgs.>");

        advanceUntilStored("$MQTT_msgs", 1);

        publisher.expect(PUBACK, 1);
    }

    @Test
    void shouldDisconnectWhenTheStreamStaysOutOfReach() throws Exception {
        listenOnlyTo("$MQTT_msgs", "$MQTT.msgs.other");
        swallow("$MQTT.msgs.lost");

        publisher.send(message("lost", "1").qos(1), 1);
        server.advanceUntil(
                "the failure", () -> MqttFigures.count(server.broker(), MqttCounters.Event.STORE_FAILURE) > 0);

        assertThat(publisher.awaitClose()).isEmpty();
    }

    @Test
    void shouldNotRepeatAQos2MessageOfACleanSessionThatHasOvertakenALostOne() throws Exception {
        MqttTestClient subscriber = server.subscriber("subscriber", "+", 2);
        listenOnlyTo("$MQTT_msgs", "$MQTT.msgs.stored");
        swallow("$MQTT.msgs.lost");

        publisher.send(message("lost", "1").qos(1), 11);
        publisher.send(message("stored", "2").qos(2), 12);
        assertThat(take(subscriber, 1)).containsExactly("2");
        listenOnlyTo("$MQTT_msgs", "$MQTT.msgs.>");
        advanceUntilStored("$MQTT_msgs", 2);
        publisher.publish("stored", "end", 2);

        assertThat(take(subscriber, 2)).containsExactly("1", "end");
    }

    @Test
    void shouldPassOnAQos2MessageOnceWhoseRepetitionWaitsBeyondItsRelease() throws Exception {
        MqttTestClient subscriber = server.subscriber("subscriber", "+", 2);
        listenOnlyTo("$MQTT_msgs", "$MQTT.msgs.stored");
        Subscription lost = swallow("$MQTT.msgs.lost");

        publisher.send(new TestBytes()
                .raw(message("stored", "1").qos(2).toPacket(V3, 1))
                .raw(message("lost", "2").qos(2).toPacket(V3, 2))
                .raw(message("stored", "1").qos(2).dup().toPacket(V3, 1))
                .toArray());
        publisher.expect(PUBREC, 1);
        publisher.send(PUBREL, 1);
        assertThat(lost.nextMessage(Await.LIMIT)).isNotNull();
        listenOnlyTo("$MQTT_msgs", "$MQTT.msgs.>");
        advanceUntilStored("$MQTT_msgs", 2);
        publisher.expect(PUBCOMP, 1);
        publisher.publish("stored", "end", 2);

        assertThat(take(subscriber, 3)).containsExactly("1", "2", "end");
    }

    @Test
    void shouldNotRetainAQos2MessageOfASessionThatWasTakenOverUnnoticed() {
        MqttTestClient former = server.newSession(kept("device"));
        server.request("$MQTT.sess." + ShortHash.of("device"), "{\"format\":1,\"id\":\"device\"}");
        server.publish(message("state", "new").qos(2).retain());

        former.send(message("state", "old").qos(2).retain(), 1);

        assertThat(former.awaitClose()).extracting(TestPacket::code).containsExactly(0x8e);
        assertThat(take(server.subscriber("late", "state", 1), 1)).containsExactly("new");
    }

    private void advanceUntilStored(String stream, int copies) {
        server.advanceUntil(
                "the repetition",
                () -> server.streamInfo(stream).at("/state/last_seq").asLong() >= copies);
    }

    private void listenOnlyTo(String stream, String subject) {
        ObjectNode config = (ObjectNode) server.streamInfo(stream).path("config");
        config.putArray("subjects").add(subject);
        assertThat(server.api("STREAM.UPDATE." + stream, config.toString()).has("error"))
                .isFalse();
    }

    /** With a subscriber, the server does not learn at once that no stream has a message. */
    private Subscription swallow(String subject) throws Exception {
        Subscription subscription = nats.subscribe(subject);
        nats.flush(Await.LIMIT);
        return subscription;
    }
}
