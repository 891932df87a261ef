package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.MqttClient;
import com.hivemq.client.mqtt.MqttClientBuilder;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt3.Mqtt3BlockingClient;
import com.hivemq.client.mqtt.mqtt3.message.publish.Mqtt3Publish;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.BufferLeakGuard;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The HiveMQ client, which validates each packet that it receives. */
@Tag("full")
@BufferLeakGuard.Exempt("the client keeps its PINGREQ and DISCONNECT in static buffers")
class HiveMqClientTest extends MqttWire {

    @Test
    void shouldResumeASessionInVersion3() throws InterruptedException {
        Mqtt3BlockingClient client =
                builder(broker().mqttPort()).useMqttVersion3().buildBlocking();
        client.connectWith().cleanSession(false).send();
        client.subscribeWith()
                .topicFilter("living room/#")
                .qos(MqttQos.EXACTLY_ONCE)
                .send();
        client.disconnect();
        Await.until("the end of the connection", () -> broker().view().clients().openCount() == 0);
        publish(V5, message("living room/lamp", "on").qos(2));

        try (Mqtt3BlockingClient.Mqtt3Publishes inbox = client.publishes(MqttGlobalPublishFilter.ALL)) {
            assertThat(client.connectWith().cleanSession(false).send().isSessionPresent())
                    .isTrue();

            Mqtt3Publish received =
                    inbox.receive(Await.LIMIT_MILLIS, TimeUnit.MILLISECONDS).orElseThrow();
            assertThat(received.getPayloadAsBytes()).isEqualTo(bytes("on"));
            assertThat(received.getQos()).isEqualTo(MqttQos.EXACTLY_ONCE);
        } finally {
            client.disconnect();
        }
    }

    @ParameterizedTest(name = "WebSocket: {0}")
    @ValueSource(booleans = {false, true})
    void shouldExchangeMessagesWithPropertiesInVersion5(boolean webSocket) throws InterruptedException {
        start("", "websocket { host: 127.0.0.1, port: -1, no_tls: true }");
        MqttClientBuilder builder = webSocket
                ? builder(Objects.requireNonNull(broker().webSocketUri()).getPort())
                        .webSocketConfig()
                        .serverPath("mqtt")
                        .applyWebSocketConfig()
                : builder(broker().mqttPort());
        Mqtt5BlockingClient client = builder.useMqttVersion5().buildBlocking();
        client.connectWith()
                .restrictions()
                .receiveMaximum(2)
                .applyRestrictions()
                .send();
        try (Mqtt5BlockingClient.Mqtt5Publishes inbox = client.publishes(MqttGlobalPublishFilter.SUBSCRIBED)) {
            client.subscribeWith()
                    .topicFilter("sensors/+")
                    .qos(MqttQos.EXACTLY_ONCE)
                    .send();
            for (MqttQos qos : MqttQos.values()) {
                Mqtt5Publish sent = Mqtt5Publish.builder()
                        .topic("sensors/küche")
                        .qos(qos)
                        .payload(bytes("21.5"))
                        .contentType("text/plain")
                        .messageExpiryInterval(60)
                        .responseTopic("reply")
                        .correlationData(hex("00ff"))
                        .userProperties()
                        .add("unit", "°C")
                        .applyUserProperties()
                        .build();

                int count = qos == MqttQos.AT_MOST_ONCE ? 2 : 20; // the client drops QoS 0 beyond its receive maximum
                IntStream.range(0, count).forEach(i -> client.publish(sent));

                for (int i = 0; i < count; i++) {
                    assertThat(inbox.receive(Await.LIMIT_MILLIS, TimeUnit.MILLISECONDS))
                            .contains(sent);
                }
            }
        } finally {
            client.disconnect();
        }
    }

    private static MqttClientBuilder builder(int port) {
        return MqttClient.builder().identifier("hive").serverHost("127.0.0.1").serverPort(port);
    }
}
