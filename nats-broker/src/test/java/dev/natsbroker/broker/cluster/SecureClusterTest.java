package dev.natsbroker.broker.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.transport.TlsFiles;
import org.junit.jupiter.api.Test;

/** Servers that have to prove who they are before they belong together. */
class SecureClusterTest {
    private static final String TLS =
            """
            tls { cert_file: '%s', key_file: '%s', ca_file: '%s', timeout: 5 }
            """.formatted(TlsFiles.path("peer.pem"), TlsFiles.path("peer-key.pem"), TlsFiles.path("peer-ca.pem"));

    @Test
    void shouldTalkByTls() {
        try (TestCluster cluster = TestCluster.startWith(2, TLS);
                RawClient first = cluster.connect(0);
                RawClient second = cluster.connect(1)) {
            second.send("SUB foo 1\r\n").expectSilenceUntilPong();
            cluster.awaitInterest(0, 1);

            String large = "x".repeat(200_000) + "\r\n";
            first.send("PUB foo 200000\r\n" + large);

            second.expect("MSG foo 1 200000\r\n");
            assertThat(new String(second.receive(large.length()), US_ASCII).equals(large))
                    .isTrue();
        }
    }

    @Test
    void shouldNotLetInServersWithoutCertificate() {
        try (TestCluster cluster = TestCluster.startWith(1, TLS)) {
            cluster.add("connect_retries: 1");

            try (RawClient plain = RawClient.dial(cluster.get(0).clusterUri().getPort())) {
                plain.send("CONNECT {}\r\n").expectClosed();
            }
            assertThat(TestCluster.routes(cluster.get(0))).isEmpty();
        }
    }

    @Test
    void shouldSignInWithUserAndPassword() {
        String login = "authorization { user: route, password: secret, timeout: 5 }";
        try (TestCluster cluster = TestCluster.startWith(3, login)) {
            assertThat(TestCluster.routes(cluster.get(2))).hasSize(8);

            try (RawClient stranger = RawClient.open(cluster.get(0).clusterUri().getPort())) {
                stranger.sendConnect("\"cluster\":\"C1\",\"user\":\"route\",\"pass\":\"wrong\"");
                assertThat(stranger.readUntilClosed()).isEqualTo("-ERR 'Authorization Violation'\r\n");
            }
        }
    }
}
