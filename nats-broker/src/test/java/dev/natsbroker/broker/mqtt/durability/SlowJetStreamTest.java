package dev.natsbroker.broker.mqtt.durability;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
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
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Subscription;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** JetStream takes several times {@code js_api_timeout}, and devices stay connected. */
@Tag("full")
class SlowJetStreamTest {

    private static final String OTHER_SERVERS = "leafnodes { listen: '127.0.0.1:-1' }";
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int TICKS_PER_TIMEOUT = 4;

    private final RestartableServer server = RestartableServer.onManualClock(1).mqtt("js_api_timeout: 1s");
    private Connection nats;
    private MqttTestClient device;

    private void start(String blocks) throws Exception {
        server.with(blocks).start();
        nats = Nats.connect(server.broker().clientUri().toString());
        device = server.connect(V3, kept("device"), false);
    }

    @AfterEach
    void stop() throws InterruptedException {
        nats.close();
        server.close();
    }

    @ParameterizedTest
    @CsvSource({"msgs, true", "msgs, false", "sess, true", "sess, false"})
    void shouldPassOnAQos2MessageOnceAfterAnOutage(String stream, boolean isSilent) throws Exception {
        start(OTHER_SERVERS);
        MqttTestClient subscriber = server.subscriber("subscriber", "+", 2);
        Subscription lost = intercept(stream);
        device.send(message("a", "1").qos(2), 7);
        next(lost);
        if (!isSilent) {
            lost.unsubscribe();
        }

        passTimeouts(4);
        listenTo(stream, ">");
        passTimeouts(2);

        device.expect(PUBREC, 7);
        device.send(PUBREL, 7);
        device.expect(PUBCOMP, 7);
        device.publish("a", "end", 2);
        assertThat(take(subscriber, 2)).containsExactly("1", "end");
    }

    @Test
    void shouldWaitForTheDiskOfASingleServerAndAnswerPings() throws Exception {
        start("");
        Subscription writes = intercept("msgs");
        device.send(new TestBytes()
                .raw(message("a", "1").qos(1).toPacket(V3, 7))
                .raw(new byte[] {(byte) 0xc0, 0})
                .toArray());
        Message write = next(writes);

        passTimeouts(4);
        device.expect(TestPacket.Type.PINGRESP);
        acknowledge(write);

        device.expect(PUBACK, 7);
        assertThat(device.ping()).isEmpty();
    }

    @Test
    void shouldStopRepeatingQos1MessagesToAStreamThatIsAlwaysSlow() throws Exception {
        start(OTHER_SERVERS);
        Subscription writes = intercept("msgs");
        for (int id = 1; id <= 3; id++) {
            device.send(message("a", "text").qos(1), id);
            if (id == 1) {
                next(writes);
                passTimeouts(2);
            }
            Message write = next(writes);

            passTimeouts(2);
            acknowledge(write);

            device.expect(PUBACK, id);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldChangeTheConsumerLateOnlyWhileItOwnsTheSession(boolean isTakenOver) throws Exception {
        start("mappings { '$JS.API.CONSUMER.CREATE.>': 'lost.>' }");
        Subscription lost = nats.subscribe("lost.>");
        nats.flush(Await.LIMIT);
        device.send(new byte[] {(byte) 0x82, 6, 0, 7, 0, 1, 'a', 1});
        next(lost);
        if (isTakenOver) {
            server.request("$MQTT.sess." + ShortHash.of("device"), "{\"format\":1,\"id\":\"device\"}");
        }

        passTimeouts(2);
        server.with("").reload();
        passTimeouts(2);

        if (isTakenOver) {
            assertThat(device.awaitClose()).isEmpty();
        } else {
            assertThat(device.expect(TestPacket.Type.SUBACK).codes()).containsExactly(1);
        }
        assertThat(server.consumers("$MQTT_msgs")).hasSize(isTakenOver ? 0 : 1);
    }

    private void passTimeouts(int count) {
        for (int tick = 0; tick < count * TICKS_PER_TIMEOUT; tick++) {
            server.advance(TIMEOUT.dividedBy(TICKS_PER_TIMEOUT));
        }
    }

    /** The test gets the writes in place of the stream. */
    private Subscription intercept(String stream) throws Exception {
        listenTo(stream, "nothing");
        Subscription writes = nats.subscribe("$MQTT." + stream + ".>");
        nats.flush(Await.LIMIT);
        return writes;
    }

    private void listenTo(String stream, String subject) {
        ObjectNode config = (ObjectNode) server.streamInfo("$MQTT_" + stream).path("config");
        config.putArray("subjects").add("$MQTT." + stream + '.' + subject);
        assertThat(server.api("STREAM.UPDATE.$MQTT_" + stream, config.toString())
                        .has("error"))
                .isFalse();
    }

    private static Message next(Subscription writes) throws InterruptedException {
        Message write = writes.nextMessage(Await.LIMIT);
        assertThat(write).isNotNull();
        return write;
    }

    private void acknowledge(Message write) {
        nats.publish(write.getReplyTo(), "{\"stream\":\"$MQTT_msgs\",\"seq\":1}".getBytes(StandardCharsets.UTF_8));
    }
}
