package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code -V} shows of a device. */
class MqttTraceTest extends MqttPortFixture {

    @ParameterizedTest
    @ValueSource(ints = {V3, V5})
    void shouldTraceBothDirectionsWithoutThePassword(int version) {
        startWithLog("", "trace: true, max_traced_msg_len: 4, authorization { user: u, password: hush }");
        MqttTestClient client = open(version);

        client.connect(clean("id").keepAlive(30).will(message("w", "x")).login("u", "hush"));
        client.subscribe("a/+", 0);
        client.publish("a/b", "a long text", 0);
        client.receive();
        client.publish(message("line\nbreak", "").qos(2));
        client.unsubscribe("a/+");
        client.ping();
        client.disconnect();

        assertThat(traced())
                .containsExactly(
                        "<<- [CONNECT clientID=id keepAlive=30s will=(topic=w QoS=0 retain=false) clean username=u password=**** level="
                                + version + "]",
                        "->> [CONNACK sp=false rc=0]",
                        "<<- [SUBSCRIBE [a/+ (a.*) QoS=0] pi=1]",
                        "->> [SUBACK rc=[0] pi=1]",
                        "<<- [PUBLISH a/b dup=false QoS=0 retain=false size=11]",
                        "<<- MSG_PAYLOAD: [\"a lo...\"]",
                        "->> [PUBLISH a/b dup=false QoS=0 retain=false size=11]",
                        "->> MSG_PAYLOAD: [\"a lo...\"]",
                        "<<- [PUBLISH line?break dup=false QoS=2 retain=false size=0 pi=3]",
                        "->> [PUBREC pi=3]",
                        "<<- [PUBREL pi=3]",
                        "->> [PUBCOMP pi=3]",
                        "<<- [UNSUBSCRIBE [a/+ (a.*)] pi=4]",
                        "->> [UNSUBACK pi=4]",
                        "<<- [PINGREQ]",
                        "->> [PINGRESP]",
                        "<<- [DISCONNECT]");
        assertThat(log).noneMatch(line -> line.contains("hush"));
    }

    @Test
    void shouldFollowAReloadAndShowAnInvalidPacket() {
        startWithLog("");
        MqttTestClient client = connect("id", "u");
        client.ping();

        server.reload(conf("", "trace: true"));
        LoopTurns.await(server.broker());
        client.send(new byte[] {(byte) 0xc0, 1, 0});
        client.awaitClose();

        assertThat(traced())
                .containsExactly("<<- [packet of type 12: the packet has surplus bytes]", "->> [DISCONNECT rc=129]");
    }

    private List<String> traced() {
        return log.stream()
                .filter(line -> line.startsWith("TRACE") && line.contains("mid:"))
                .map(line -> line.replaceFirst(".*?(?=<<- |->> )", ""))
                .toList();
    }
}
