package dev.natsbroker.broker.cluster;

import static dev.natsbroker.broker.cluster.LinkedServers.assertCrosses;
import static dev.natsbroker.broker.cluster.LinkedServers.linksOf;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.transport.TlsFiles;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leaf node ignores the addresses that precede TLS, and still learns them, because the hub repeats them. */
@Tag("full")
class LeafTlsDiscoveryTest {
    @AutoClose
    private final LinkedServers servers = new LinkedServers();

    @Test
    void shouldFailOverToAServerThatTheHubAnnounces() {
        String tls = "tls { cert_file: '%s', key_file: '%s', ca_file: '%s', timeout: 60 }"
                .formatted(TlsFiles.path("peer.pem"), TlsFiles.path("peer-key.pem"), TlsFiles.path("peer-ca.pem"));
        String hub = "leafnodes { listen: '127.0.0.1:-1', " + tls + " }\n"
                + "cluster { name: C, listen: '127.0.0.1:-1', routes: [%s] }";
        NatsBroker first = servers.start("H1", hub.replace("%s", ""));
        NatsBroker second = servers.start("H2", hub.replace("%s", "'" + first.clusterUri() + "'"));
        Await.until("both hubs in the greeting", () -> {
            try (RawClient leaf =
                    RawClient.dial(Objects.requireNonNull(first.leafNodeUri()).getPort())) {
                return leaf.readInfo().path("leafnode_urls").size() == 2;
            }
        });
        NatsBroker leaf =
                servers.start("L", "leafnodes { remotes: [{ url: '" + first.leafNodeUri() + "', " + tls + " }] }");
        assertCrosses("before", first, leaf);

        first.stop();

        Await.until("the leaf node at the second hub", () -> {
            servers.advance(Duration.ofMillis(100));
            return !linksOf(second).leafNodes(false).isEmpty();
        });
    }
}
