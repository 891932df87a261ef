package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import java.util.Arrays;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** MQTT in the frames of a WebSocket. */
class WebSocketFramesTest extends MqttWire {

    private static final int TEXT = 0x81;
    private static final int BINARY = 0x82;

    @Test
    @Normative(v3 = "6.0.0-2 6.0.0-4", v5 = "6.0.0-2 6.0.0-4")
    void shouldReadPacketsAcrossFrames() {
        byte[] packets =
                new TestBytes().raw(clean("id").toPacket(V3)).raw(hex("c0")).toArray();
        try (RawClient socket = upgrade()) {
            socket.send(frame(BINARY, Arrays.copyOf(packets, 5)));
            socket.send(frame(BINARY, Arrays.copyOfRange(packets, 5, packets.length)));
            assertThat(socket.receive(6)).isEqualTo(hex("8204 20020000"));

            socket.send(frame(BINARY, hex("00")));

            assertThat(socket.receive(4)).isEqualTo(hex("8202 d000"));
        }
    }

    @Test
    @Normative(v3 = "6.0.0-1", v5 = "6.0.0-1")
    void shouldCloseOnATextFrame() {
        try (RawClient socket = upgrade()) {
            socket.send(frame(TEXT, clean("id").toPacket(V3)));

            assertThat(socket.receive(1)).as("a close frame").isEqualTo(hex("88"));
        }
    }

    private RawClient upgrade() {
        start("", "websocket { host: 127.0.0.1, port: -1, no_tls: true }");
        RawClient socket =
                RawClient.dial(Objects.requireNonNull(broker().webSocketUri()).getPort());
        socket.send(RawClient.lines(
                "GET /mqtt HTTP/1.1",
                "Host: 127.0.0.1",
                "Upgrade: websocket",
                "Connection: Upgrade",
                "Sec-WebSocket-Version: 13",
                "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==",
                "Sec-WebSocket-Protocol: other, mqtt",
                ""));
        assertThat(socket.readUntil("")).containsIgnoringCase("Sec-WebSocket-Protocol: mqtt\n");
        return socket;
    }

    /** A short frame with a mask of zeros. */
    private static byte[] frame(int firstByte, byte[] payload) {
        return new TestBytes()
                .u8(firstByte)
                .u8(0x80 | payload.length)
                .u32(0)
                .raw(payload)
                .toArray();
    }
}
