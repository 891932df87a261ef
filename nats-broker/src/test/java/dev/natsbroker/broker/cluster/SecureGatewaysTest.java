package dev.natsbroker.broker.cluster;

import static dev.natsbroker.broker.cluster.LinkedServers.assertCrosses;
import static dev.natsbroker.broker.cluster.LinkedServers.linksOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.cluster.gateway.GatewayFigures;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.transport.TlsFiles;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which clusters get through a gateway. */
class SecureGatewaysTest {
    private static final String LOGIN = "authorization { user: gate, password: secret }";

    @AutoClose
    private final LinkedServers servers = new LinkedServers();

    @Test
    void shouldLetInOnlyTheClustersThatItNames() {
        NatsBroker known = start("GB", "");
        NatsBroker strict = start("GA", to(known, "") + "reject_unknown_cluster: true");
        assertLinked(strict, known);

        start("GX", to(strict, ""));

        servers.awaitLog("Connection to gateway \"GX\" rejected");
        assertKnowsOnly(strict, "GB");
    }

    @Test
    void shouldIgnoreGossipOfClustersThatItDoesNotName() {
        NatsBroker known = start("GB", "");
        assertLinked(start("GX", to(known, "")), known);

        NatsBroker strict = start("GA", to(known, "") + "reject_unknown_cluster: true");

        assertCrosses("out", strict, known); // the interest follows the gossip
        assertCrosses("in", known, strict);
        assertKnowsOnly(strict, "GB");
    }

    @Test
    void shouldTalkByTls() {
        NatsBroker first = start("GA", tls("peer"));

        assertLinked(first, start("GB", to(first, "") + tls("peer")));
    }

    @Test
    void shouldRejectACertificateOfAnotherAuthority() {
        NatsBroker first = start("GA", tls("peer"));
        start("GB", to(first, "") + tls("client"));

        servers.awaitLog("TLS gateway handshake error");
        assertKnowsOnly(first);
    }

    @Test
    void shouldDialAClusterWithItsOwnTlsBlock() {
        NatsBroker first = start("GA", tls("peer"));
        NatsBroker second = start("GB", toWith(first, tls("peer")) + tls("client"));

        assertCrosses("there", second, first);
    }

    @Test
    void shouldDialAClusterByTlsFromAPortWithoutTls() {
        NatsBroker first = start("GA", tls("peer"));

        assertCrosses("there", start("GB", toWith(first, tls("peer"))), first);
    }

    @Test
    void shouldKeepThePinnedCertificatesForAClusterWithItsOwnTlsBlock() {
        NatsBroker first = start("GA", tls("peer"));
        String pinned = tls("peer").replace("}", ", pinned_certs: ['" + "a".repeat(64) + "'] }");
        NatsBroker second = start("GB", toWith(first, tls("peer")) + pinned);

        servers.awaitLog("certificate not pinned");
        assertKnowsOnly(second);
    }

    @Test
    void shouldReloadTheTlsBlockOfACluster() {
        NatsBroker first = start("GA", tls("peer"));
        NatsBroker second = start("GB", toWith(first, tls("client")));
        servers.awaitLog("TLS gateway handshake error");

        second.reload(LinkedServers.options("GB", gateway("GB", toWith(first, tls("peer")))));

        Await.until("the gateway", () -> {
            servers.advance(Duration.ofSeconds(1));
            return linksOf(second).gateways(false).outbound().containsKey("GA");
        });
    }

    @Test
    void shouldSayNothingWithoutTls() {
        try (RawClient plain = RawClient.dial(portOf(start("GA", tls("peer"))))) {
            assertThat(plain.send("CONNECT {\"gateway\":\"GB\"}\r\n").readUntilClosed())
                    .doesNotContain("INFO");
        }
    }

    @Test
    void shouldSignInWithThePasswordOfTheUrl() {
        NatsBroker first = start("GA", LOGIN);

        assertLinked(first, start("GB", to(first, "gate:secret@")));
    }

    @Test
    void shouldSignInWithItsOwnPasswordWhereTheUrlHasNone() {
        NatsBroker first = start("GA", LOGIN);

        assertLinked(first, start("GB", to(first, "") + LOGIN));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "gate:wrong@", "other:secret@"})
    void shouldRejectOtherLogins(String login) {
        NatsBroker first = start("GA", LOGIN);
        start("GB", to(first, login));

        servers.awaitLog("Authorization Violation");
        assertKnowsOnly(first);
    }

    private NatsBroker start(String name, String fields) {
        return servers.start(name, gateway(name, fields));
    }

    private static String gateway(String name, String fields) {
        return "gateway { name: " + name + ", listen: \"127.0.0.1:-1\", " + fields + " }";
    }

    private static String toWith(NatsBroker other, String tls) {
        return to(other, "").replace("}]", ", " + tls + " }]");
    }

    private static int portOf(NatsBroker server) {
        return Objects.requireNonNull(server.gatewayUri()).getPort();
    }

    private static String to(NatsBroker other, String login) {
        return "gateways: [{ name: %s, url: \"nats://%s127.0.0.1:%d\" }]\n"
                .formatted(other.view().serverName(), login, portOf(other));
    }

    private static String tls(String owner) {
        return "tls { cert_file: '%s', key_file: '%s', ca_file: '%s', timeout: 30 }"
                .formatted(
                        TlsFiles.path(owner + ".pem"), TlsFiles.path(owner + "-key.pem"), TlsFiles.path("peer-ca.pem"));
    }

    private static void assertLinked(NatsBroker one, NatsBroker other) {
        assertCrosses("there", one, other);
        assertCrosses("back", other, one);
    }

    private static void assertKnowsOnly(NatsBroker server, String... clusters) {
        GatewayFigures gateways = linksOf(server).gateways(false);
        assertThat(gateways.inbound().keySet()).containsExactly(clusters);
        assertThat(gateways.outbound().keySet()).containsExactly(clusters);
    }
}
