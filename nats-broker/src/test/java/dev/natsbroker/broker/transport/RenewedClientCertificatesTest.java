package dev.natsbroker.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.OcspPeerOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ManualClock;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509KeyManager;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A peer that has renewed its certificate still offers the session of its last connection. */
@Tag("full")
class RenewedClientCertificatesTest {
    private static final String START = "20250101000000Z";
    private static final String END_OF_OLD = "20480101000000Z";
    private static final String END_OF_NEW = "20490101000000Z";
    private static final List<String> VERSIONS = List.of("TLSv1.2", "TLSv1.3");

    enum Port {
        CLIENT(NatsBroker::port, true, "CONNECT {}\r\nPING\r\n"),
        WEBSOCKET(broker -> broker.webSocketUri().getPort(), false, "GET / HTTP/1.1\r\n\r\n"),
        /** An unknown version, which gets its answer although the cluster has no JetStream yet. */
        MQTT(NatsBroker::mqttPort, false, "\020\014\0\004MQTT\011\002\0\0\0\0"),
        ROUTE(broker -> broker.clusterUri().getPort(), false, ""),
        GATEWAY(broker -> broker.gatewayUri().getPort(), false, ""),
        LEAF_NODE(broker -> broker.leafNodeUri().getPort(), true, "CONNECT {\"name\":\"leaf\"}\r\nPING\r\n");

        private final ToIntFunction<NatsBroker> number;
        private final boolean hasInfoFirst;
        private final String question;

        Port(ToIntFunction<NatsBroker> number, boolean hasInfoFirst, String question) {
            this.number = number;
            this.hasInfoFirst = hasInfoFirst;
            this.question = question;
        }
    }

    @AutoClose
    private final TestAuthority authority = new TestAuthority();

    /** Half a second before the old certificate expires. */
    private final ManualClock clock = new ManualClock(Instant.parse("2047-12-31T23:59:59.500Z"));

    private final Wallet wallet = new Wallet();

    @AutoClose
    private TlsServer server;

    @TempDir
    private Path folder;

    static Stream<Arguments> portsAndVersions() {
        return Stream.of(Port.values()).flatMap(port -> VERSIONS.stream().map(version -> Arguments.of(port, version)));
    }

    @ParameterizedTest
    @MethodSource("portsAndVersions")
    void shouldLetItInAsSoonAsTheOldOneHasExpired(Port port, String version) throws Exception {
        start();
        SSLContext client = client(version);
        wallet.pair = authority.keyPair("shop", START, END_OF_OLD);
        connect(port, client);

        wallet.pair = authority.keyPair("shop", START, END_OF_NEW);
        clock.advance(Duration.ofMillis(600));

        assertThat(connect(port, client)).isEqualTo(wallet.pair.chain().get(0));
        assertThat(server.log()).noneMatch(line -> line.contains("failed to verify"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void shouldSeeTheNewOneOfTheJavaClientAfterASecond(String version) throws Exception {
        start();
        wallet.pair = authority.keyPair("shop", START, END_OF_NEW);
        Connection connection = Nats.connect(Options.builder()
                .server("tls://localhost:" + server.port())
                .sslContext(client(version))
                .connectionTimeout(Await.LIMIT)
                .reconnectWait(Duration.ZERO)
                .errorListener(new ErrorListener() {})
                .build());
        try {
            wallet.pair = authority.keyPair("renewed", START, END_OF_NEW);
            clock.advance(Duration.ofSeconds(1));

            connection.forceReconnect();

            Await.until("the connection", () -> connection.getStatus() == Connection.Status.CONNECTED);
            assertThat(server.tlsOfClient().peerCertificates()).isEqualTo(wallet.pair.chain());
        } finally {
            connection.close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "CLIENT, TLSv1.2, 20250101000000Z, 20250201000000Z, is after 2025-02-01T00:00:00Z",
        "ROUTE, TLSv1.3, 20250101000000Z, 20250201000000Z, is after 2025-02-01T00:00:00Z",
        "WEBSOCKET, TLSv1.3, 20480101000000Z, 20490101000000Z, is before 2048-01-01T00:00:00Z",
        "MQTT, TLSv1.3, 20250101000000Z, 20250201000000Z, is after 2025-02-01T00:00:00Z",
        "LEAF_NODE, TLSv1.3, 20250101000000Z, 20250201000000Z, is after 2025-02-01T00:00:00Z"
    })
    void shouldSayWhichCertificateIsOutOfDate(Port port, String version, String start, String end, String reason)
            throws Exception {
        start();
        wallet.pair = authority.keyPair("shop", start, end);
        SSLContext client = client(version);

        assertThatThrownBy(() -> connect(port, client)).isInstanceOf(IOException.class);

        awaitLine(
                reason + " (certificate \"CN=shop\", serial number 2, issued by \"CN=Asked CA,O=NATS broker tests\")");
    }

    @Test
    void shouldSayWhichCertificateIsOfAnotherAuthority() throws Exception {
        start();
        wallet.pair = TlsKeyPair.load(TlsFiles.pair("client"));
        SSLContext client = client("TLSv1.3");

        assertThatThrownBy(() -> connect(Port.ROUTE, client)).isInstanceOf(IOException.class);

        awaitLine("x509: certificate signed by unknown authority (certificate \"");
    }

    @Test
    void shouldLetItInAsSoonAsTheOldOneWasFoundRevoked() throws Exception {
        start(TlsFiles.verifyingServer().ocspPeer(OcspPeerOptions.defaults()));
        SSLContext client = client("TLSv1.2");
        wallet.pair = authority.keyPair("shop", START, END_OF_NEW);
        authority.say(TestAuthority.Answer.REVOKED);
        assertThatThrownBy(() -> connect(Port.CLIENT, client)).isInstanceOf(IOException.class);

        wallet.pair = authority.keyPair("shop", START, END_OF_NEW);
        authority.say(TestAuthority.Answer.GOOD);

        assertThat(connect(Port.CLIENT, client)).isEqualTo(wallet.pair.chain().get(0));
    }

    private void start() {
        start(TlsFiles.verifyingServer());
    }

    private void start(TlsOptions.Builder builder) {
        builder.caFile(authority.writeTo(folder));
        TlsOptions tls = builder.build();
        server = TlsServer.start(
                builder,
                options -> options.serverName("S1")
                        .account(AccountOptions.of("SYS"))
                        .systemAccount("SYS")
                        .jetStream(jetStream -> jetStream.enabled(true).storeDirectory(folder))
                        .webSocket(port -> port.host("127.0.0.1").port(-1).tls(tls))
                        .mqtt(port -> port.host("127.0.0.1").port(-1).tls(tls))
                        .cluster(port ->
                                port.name("C1").host("127.0.0.1").port(-1).tls(tls))
                        .gateway(port ->
                                port.name("C1").host("127.0.0.1").port(-1).tls(tls))
                        .leafNodes(port -> port.host("127.0.0.1").port(-1).tls(tls)),
                clock);
    }

    private SSLContext client(String version) throws GeneralSecurityException, IOException {
        SSLContext context = SSLContext.getInstance(version);
        context.init(new KeyManager[] {wallet}, TlsFiles.trust().getTrustManagers(), null);
        return context;
    }

    /** Returns the client's certificate in the session, once the server has sent something in it. */
    private Object connect(Port port, SSLContext client) throws IOException {
        try (TlsClient connection = TlsClient.dial(port.number.applyAsInt(server.broker()))) {
            if (port.hasInfoFirst) {
                connection.readLine();
            }
            connection.startTls(client);
            connection.send(port.question);
            if (connection.read(1).length == 0) {
                throw new EOFException();
            }
            return connection.session().getLocalCertificates()[0];
        }
    }

    private void awaitLine(String text) {
        Await.until(
                () -> text + " in " + server.log(), () -> server.log().stream().anyMatch(line -> line.contains(text)));
    }

    /** Presents whichever certificate it has now, as a key manager does that watches files. */
    private static final class Wallet implements X509KeyManager {
        private volatile TlsKeyPair pair;

        @Override
        public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
            return List.of(keyTypes).contains(pair.key().getAlgorithm()) ? "own" : null;
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return pair.chain().toArray(X509Certificate[]::new);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return pair.key();
        }

        @Override
        public String[] getClientAliases(String keyType, Principal[] issuers) {
            return new String[] {"own"};
        }

        @Override
        public String[] getServerAliases(String keyType, Principal[] issuers) {
            return null;
        }

        @Override
        public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
            return null;
        }
    }
}
