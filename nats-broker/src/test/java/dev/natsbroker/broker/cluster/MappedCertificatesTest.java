package dev.natsbroker.broker.cluster;

import static dev.natsbroker.broker.cluster.LinkedServers.assertCrosses;
import static dev.natsbroker.broker.cluster.LinkedServers.linksOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.transport.TlsFiles;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Routes and gateways with {@code verify_and_map}: the certificate of the other server, here for localhost, has to name the user. */
class MappedCertificatesTest {
    @AutoClose
    private final LinkedServers servers = new LinkedServers();

    private static String fields(String user) {
        return """
                listen: "127.0.0.1:-1"
                authorization { user: "%s", timeout: 30 }
                tls { cert_file: '%s', key_file: '%s', ca_file: '%s', verify_and_map: true, timeout: 30 }
                """.formatted(
                        user, TlsFiles.path("peer.pem"), TlsFiles.path("peer-key.pem"), TlsFiles.path("peer-ca.pem"));
    }

    /** Returns a server that wants {@code user}, and has another one connect to it that claims {@code claimed}. */
    private NatsBroker startCluster(String user, String claimed) {
        NatsBroker first = servers.start("A", "cluster { name: C\n" + fields(user) + "}");
        servers.start("B", "cluster { name: C\n" + fields(claimed) + "routes: [\"" + first.clusterUri() + "\"] }");
        return first;
    }

    private NatsBroker startGatewayTo(NatsBroker other, String user) {
        int port = Objects.requireNonNull(other.gatewayUri()).getPort();
        return servers.start(
                "B",
                "gateway { name: GB\n" + fields(user) + "gateways: [{ name: GA, url: \"nats://127.0.0.1:" + port
                        + "\" }] }");
    }

    @Test
    void shouldTakeARouteByItsCertificateWhateverItClaims() {
        NatsBroker first = startCluster("localhost", "other");

        Await.until("a route", () -> !linksOf(first).routes(false).isEmpty());
    }

    @Test
    @Tag("full")
    void shouldRejectARouteThatOnlyClaimsTheUser() {
        NatsBroker first = startCluster("other", "other");

        servers.awaitLog("Authorization Violation");
        assertThat(linksOf(first).routes(false)).isEmpty();
    }

    @Test
    void shouldTakeAGatewayByTheSubjectOfItsCertificate() {
        NatsBroker first = servers.start("A", "gateway { name: GA\n" + fields("CN=localhost") + "}");

        assertCrosses("there", startGatewayTo(first, "localhost"), first);
    }

    @Test
    void shouldRejectAGatewayThatOnlyClaimsTheUser() {
        NatsBroker first = servers.start("A", "gateway { name: GA\n" + fields("other") + "}");
        startGatewayTo(first, "other");

        servers.awaitLog("Authorization Violation");
        assertThat(linksOf(first).gateways(false).inbound()).isEmpty();
    }
}
