package dev.natsbroker.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@EmbeddedNats(config = "listen: -1, websocket { port: -1, no_tls: true }")
@Tag("full")
class EmbeddedPortsTest {
    @Test
    void shouldKeepPortsWithoutALoginOffTheNetwork(NatsBroker broker) {
        assertThat(Stream.of(broker.view().clientAddress(), broker.view().webSocketAddress()))
                .allMatch(address -> address != null && address.getAddress().isLoopbackAddress());
    }
}
