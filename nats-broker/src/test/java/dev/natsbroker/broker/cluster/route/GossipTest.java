package dev.natsbroker.broker.cluster.route;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.cluster.PeerHandshake;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where a server connects to that another one has told of, whose port for routes is 6222. */
class GossipTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            nats-route://10.0.0.1:7000/,        10.0.0.1,        7000
            nats-route://a.example/,            a.example,       6222
            nats-route://[::1]:7000/,           ::1,             7000
            nats-route://[::1]/,                ::1,             6222
            nats-route://0:0:0:0:0:0:0:1:7000/, 0:0:0:0:0:0:0:1, 7000
            '',                                 10.9.9.9,        6222
            """)
    void shouldConnectToTheAdvertisedAddress(String advertised, String host, int port) {
        PeerHandshake told = PeerHandshake.empty()
                .with("host", "10.9.9.9")
                .with("port", 6222)
                .with("ip", advertised);

        RouteRequest request = Gossip.request(told);

        assertThat(request.host()).isEqualTo(host);
        assertThat(request.port()).isEqualTo(port);
    }
}
