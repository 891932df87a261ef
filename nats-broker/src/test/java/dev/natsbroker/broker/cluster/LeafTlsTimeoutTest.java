package dev.natsbroker.broker.cluster;

import static dev.natsbroker.broker.cluster.LinkedServers.assertCrosses;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.transport.TlsFiles;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The time for signing in ends with the sign-in, also where TLS has begun on the way. */
class LeafTlsTimeoutTest {
    @AutoClose
    private final LinkedServers servers = new LinkedServers();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStayConnected(boolean isHandshakeFirst) {
        String tls = "tls { cert_file: '%s', key_file: '%s', ca_file: '%s', timeout: 30, handshake_first: %s }"
                .formatted(
                        TlsFiles.path("peer.pem"),
                        TlsFiles.path("peer-key.pem"),
                        TlsFiles.path("peer-ca.pem"),
                        isHandshakeFirst);
        NatsBroker hub = servers.start("H", "leafnodes { listen: \"127.0.0.1:-1\", " + tls + " }");
        NatsBroker leaf =
                servers.start("L", "leafnodes { remotes: [{ url: \"" + hub.leafNodeUri() + "\", " + tls + " }] }");
        assertCrosses("before", hub, leaf);

        servers.advance(Duration.ofSeconds(5));

        assertCrosses("after", hub, leaf);
    }
}
