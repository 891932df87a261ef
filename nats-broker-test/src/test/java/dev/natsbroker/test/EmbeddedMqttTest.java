package dev.natsbroker.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import java.io.IOException;
import java.net.Socket;
import java.util.HexFormat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@EmbeddedNats(servers = 3, config = "mqtt { listen: '127.0.0.1:-1', js_api_timeout: 60s }")
@Tag("full")
class EmbeddedMqttTest {
    /** An MQTT 3.1.1 CONNECT with a clean session and no client identifier. */
    private static final byte[] CONNECT = HexFormat.of().parseHex("100c00044d515454040200000000");

    @Test
    void shouldKeepTheMqttPortOfARestartedServer(NatsBroker broker, NatsFaults faults) throws IOException {
        int port = broker.mqttPort();

        faults.stopServer(1).close();

        try (Socket device = new Socket(broker.host(), port)) {
            device.setSoTimeout(60_000);
            device.getOutputStream().write(CONNECT);
            assertThat(device.getInputStream().readNBytes(4)).containsExactly(0x20, 2, 0, 0);
        }
    }
}
