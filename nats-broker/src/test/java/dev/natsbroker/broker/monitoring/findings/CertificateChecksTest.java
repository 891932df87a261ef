package dev.natsbroker.broker.monitoring.findings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.TlsKeyMaterial;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.monitoring.MonitoredBroker;
import dev.natsbroker.broker.monitoring.meters.BrokerMeters;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.transport.TestAuthority;
import dev.natsbroker.broker.transport.TlsFiles;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
class CertificateChecksTest {
    private static final String BEGIN = "20260101000000Z";
    private static final String FAR = "20300101000000Z";
    private static final String REPLACE = "Replace the certificate, and reload";

    private final TestAuthority authority = new TestAuthority();

    @TempDir
    private Path folder;

    @AfterEach
    void close() {
        authority.close();
    }

    private String tls() {
        return "tls { cert_file: '%s', key_file: '%s' }"
                .formatted(folder.resolve("server.pem"), folder.resolve("key.pem"));
    }

    private CheckedServer start(String conf) {
        return new CheckedServer(folder.resolve("nats.conf"), "server_name: S\n" + conf);
    }

    private static double meter(CheckedServer server) {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (BrokerMeters meters = new BrokerMeters(server.broker().view())) {
            meters.bindTo(registry);
            return registry.get("nats.broker.certificate.expiry.seconds")
                    .tag("port", "client")
                    .gauge()
                    .value();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "20260102120000Z, 2026-01-02T04:00:00Z, 2026-01-02T05:00:00Z, 2026-01-02T11:00:00Z",
        "20260401000000Z, 2026-03-10T00:00:00Z, 2026-03-15T00:00:00Z, 2026-03-28T00:00:00Z",
        "20280101000000Z, 2027-12-01T00:00:00Z, 2027-12-03T00:00:00Z, 2027-12-26T00:00:00Z"
    })
    void shouldAnnounceTheExpiryInProportionToTheLifetime(String end, String fine, String warning, String problem)
            throws IOException {
        authority.writeServer(folder, BEGIN, end);
        try (CheckedServer server = start(tls())) {
            server.setDate(fine);
            server.expect();
            server.setDate(warning);
            server.expect("warning: The client certificate of S expires in");
            server.setDate(problem);
            server.expectOne("problem: The client certificate of S expires in", REPLACE);

            authority.writeServer(folder, BEGIN, FAR);
            server.reload();
            server.expect();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            client            | %s
            websocket         | websocket { listen: '127.0.0.1:-1', %s }
            console           | console { listen: '127.0.0.1:-1', %s }
            cluster           | cluster { name: C, listen: '127.0.0.1:-1', %s }
            gateway           | gateway { name: C, listen: '127.0.0.1:-1', %s }
            leafnode          | leafnodes { listen: '127.0.0.1:-1', %s }
            """)
    void shouldJudgeTheCertificateInUseAndNotTheRenewedFile(String use, String block) throws IOException {
        authority.writeServer(folder, BEGIN, "20260101120000Z");
        try (CheckedServer server = start(block.formatted(tls()))) {
            authority.writeServer(folder, BEGIN, FAR);
            String expired = "problem: The " + use + " certificate of S has expired";
            server.expect(expired);
            server.pass(Duration.ofSeconds(30));
            server.expect(expired, "warning: Server S has not loaded its new " + use + " certificates");

            server.reload();
            server.expect();
        }
    }

    @Test
    void shouldFindTheCertificateOfALeafNodeRemote() throws IOException {
        authority.writeServer(folder, BEGIN, "20260101120000Z");
        try (CheckedServer hub = new CheckedServer(folder.resolve("hub.conf"), "leafnodes { listen: '127.0.0.1:-1' }");
                CheckedServer server = start("leafnodes { remotes: [{url: '%s', %s}] }"
                        .formatted(hub.broker().leafNodeUri(), tls()))) {
            assertThat(server.findings())
                    .extracting(Finding::title)
                    .contains("The leafnode remote 1 certificate of S has expired");

            authority.writeServer(folder, BEGIN, FAR);
            server.reload();
            assertThat(server.findings())
                    .noneMatch(finding -> finding.kind().topic().equals("certificates"));
        }
    }

    @Test
    void shouldServeAndReportTheRenewedCertificateOnTheMonitoringPortOnlyAfterAReload() throws IOException {
        authority.writeServer(folder, BEGIN, "20480101000000Z");
        try (CheckedServer server = start(tls() + "\nhttps: '127.0.0.1:-1'")) {
            authority.writeServer(folder, BEGIN, "20490101000000Z");
            assertServed(server, "2048-01-01T00:00:00Z");

            server.reload();
            assertServed(server, "2049-01-01T00:00:00Z");
        }
    }

    private void assertServed(CheckedServer server, String end) throws IOException {
        int port =
                Objects.requireNonNull(server.broker().view().monitorAddress()).getPort();
        try (SSLSocket socket =
                (SSLSocket) authority.trustingClient().getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.setSoTimeout((int) Await.LIMIT.toMillis());
            socket.getOutputStream()
                    .write("GET /varz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n".getBytes(UTF_8));
            X509Certificate served = (X509Certificate) socket.getSession().getPeerCertificates()[0];

            assertThat(served.getNotAfter().toInstant()).isEqualTo(end);
            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .contains("\"tls_cert_not_after\": \"" + end);
            assertThat(meter(server)).isEqualTo((double)
                    Duration.between(CheckedServer.START, Instant.parse(end)).toSeconds());
        }
    }

    @Test
    void shouldFindAnIssuerInTheChainThatExpiresFirst() throws IOException {
        try (TestAuthority expiring = new TestAuthority("20260103000000Z")) {
            expiring.writeServer(folder, BEGIN, FAR);
        }
        try (CheckedServer server = start(tls())) {
            assertThat(server.expectOne("problem: The client certificate of S expires in 24 hours", REPLACE)
                            .cause())
                    .contains("Asked CA");
            assertThat(meter(server)).isEqualTo(86_400);

            authority.writeServer(folder, BEGIN, FAR);
            server.reload();
            server.expect();
        }
    }

    @Test
    void shouldFindACaThatExpiresUntilItsSuccessorIsInTheFile() throws IOException {
        authority.writeServer(folder, BEGIN, FAR);
        Path file;
        try (TestAuthority expiring = new TestAuthority("20260103000000Z")) {
            file = expiring.writeTo(folder);
        }
        try (CheckedServer server = start(tls().replace("}", ", verify: true, ca_file: '" + file + "' }"))) {
            server.expectOne("problem: The client CA of S expires in 24 hours", "Replace it in ca_file");

            String old = Files.readString(file);
            Files.writeString(file, old + Files.readString(authority.writeTo(folder)));
            server.reload();
            server.expect();
        }
    }

    @Test
    void shouldFindFilesThatTheNextStartCannotLoad() throws IOException {
        authority.writeServer(folder, BEGIN, FAR);
        try (CheckedServer server = start(tls())) {
            String oldKey = Files.readString(folder.resolve("key.pem"));
            authority.writeServer(folder, BEGIN, FAR);
            Files.writeString(folder.resolve("key.pem"), oldKey);
            server.expect();
            server.pass(Duration.ofSeconds(30));
            assertThat(server.expectOne(
                                    "problem: Server S cannot load its client certificates",
                                    "Correct the files, and reload")
                            .cause())
                    .contains("the next start or reload will fail", "private key does not match");

            authority.writeServer(folder, BEGIN, FAR);
            server.reload();
            server.expect();
        }
    }

    @Test
    void shouldKnowTheCertificatesThatAnApplicationSupplies() throws Exception {
        TlsOptions tls = TlsOptions.builder()
                .keyMaterial(new TlsKeyMaterial(TlsFiles.keys("server-rsa"), TlsFiles.trust()))
                .build();
        try (MonitoredBroker broker = MonitoredBroker.start(options -> options.tls(tls))) {
            Instant end = Instant.parse(
                    broker.json("/varz").path("tls_cert_not_after").asString());
            broker.clock().setBy(Duration.between(broker.view().now(), end).minusDays(100));
            assertThat(broker.json("/findingsz").path("findings")).isEmpty();

            broker.clock().setBy(Duration.ofDays(100));
            assertThat(broker.json("/findingsz").toString()).contains("certificate_expiry", "has expired");
        }
    }
}
