package dev.natsbroker.broker.cluster;

import static dev.natsbroker.broker.cluster.LinkedServers.linksOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.auth.CertificateNames;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.transport.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Routes and gateways with {@code verify_cert_and_check_known_urls}; the certificates are for localhost. */
@Tag("full")
class KnownUrlsTest {
    /** Stands for a configured server that never responds. */
    @AutoClose
    private final ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());

    @AutoClose
    private final LinkedServers servers = new LinkedServers();

    KnownUrlsTest() throws IOException {}

    private NatsBroker start(String name, String block, String host, int port) {
        String url = "'nats://" + host + ":" + port + "'";
        String others = block.equals("cluster")
                ? "name: C, routes: [" + url + "]"
                : "name: %s, gateways: [{ name: %s, url: %s }]".formatted(name, name.equals("A") ? "B" : "A", url);
        return servers.start(name, """
                %s { listen: "127.0.0.1:-1", %s
                  tls { cert_file: '%s', key_file: '%s', ca_file: '%s', verify_cert_and_check_known_urls: true, timeout: 60 }
                }
                """.formatted(
                block, others, TlsFiles.path("peer.pem"), TlsFiles.path("peer-key.pem"), TlsFiles.path("peer-ca.pem")));
    }

    /** Returns a server that knows {@code host}, and has another one connect to it. */
    private NatsBroker startKnowing(String block, String host) {
        NatsBroker first = start("A", block, host, silent.getLocalPort());
        URI uri = Objects.requireNonNull(block.equals("cluster") ? first.clusterUri() : first.gatewayUri());
        start("B", block, "127.0.0.1", uri.getPort());
        return first;
    }

    private static boolean hasInbound(NatsBroker server) {
        return !linksOf(server).routes(false).isEmpty()
                || !linksOf(server).gateways(false).inbound().isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster", "gateway"})
    void shouldAcceptACertificateForAKnownHost(String block) {
        NatsBroker first = startKnowing(block, "localhost");

        Await.until("a connection", () -> hasInbound(first));
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster", "gateway"})
    void shouldRejectAnotherCertificateOfTheSameAuthority(String block) {
        NatsBroker first = startKnowing(block, "127.0.0.1");

        servers.awaitLog("Authorization Violation");
        assertThat(hasInbound(first)).isFalse();
    }

    @Test
    void shouldCloseTheRoutesOfAHostThatAReloadRemoves() {
        NatsBroker first = startKnowing("cluster", "localhost");
        Await.until("all routes", () -> linksOf(first).routes(false).size() == 4);

        first.reload(first.options().toBuilder()
                .cluster(cluster -> cluster.routes(List.of()))
                .build());

        Await.until("no route", () -> !hasInbound(first));
    }

    @ParameterizedTest
    @CsvSource({
        "NATS.example, true",
        "a.wild.example, true",
        "wild.example, false",
        "a.b.wild.example, false",
        "a.nats.example, false"
    })
    void shouldMatchOneLabelByAWildcard(String host, boolean matches) throws Exception {
        try (InputStream pem = Files.newInputStream(TlsFiles.path("server-named.pem"))) {
            X509Certificate certificate =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);

            assertThat(CertificateNames.isForHost(certificate, host)).isEqualTo(matches);
        }
    }
}
