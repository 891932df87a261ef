package dev.natsbroker.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.runtime.ManualClock;
import java.io.IOException;
import java.net.SocketException;
import java.net.URI;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A reload that takes a key out of {@code pinned_certs} ends the connections that were made with it. */
@Tag("full")
class PinnedCertificatesReloadTest {
    private static final String OTHER_KEY = "0".repeat(64);

    private enum Port {
        CLUSTER,
        GATEWAY,
        LEAF_NODES,
        CLIENTS
    }

    private static BrokerOptions pinning(String... keys) {
        TlsOptions tls = TlsFiles.verifyingServer().pinnedCerts(Set.of(keys)).build();
        return BrokerOptions.builder()
                .host("127.0.0.1")
                .port(0)
                .tls(tls)
                .account(AccountOptions.of("SYS"))
                .systemAccount("SYS")
                .cluster(
                        options -> options.name("C1").host("127.0.0.1").port(-1).tls(tls))
                .gateway(
                        options -> options.name("C1").host("127.0.0.1").port(-1).tls(tls))
                .leafNodes(options -> options.host("127.0.0.1").port(-1).tls(tls))
                .build();
    }

    private static TlsClient logIn(NatsBroker broker, Port port) throws IOException {
        URI address = switch (port) {
            case CLUSTER -> broker.clusterUri();
            case GATEWAY -> broker.gatewayUri();
            case LEAF_NODES -> broker.leafNodeUri();
            case CLIENTS -> URI.create("nats://127.0.0.1:" + broker.port());
        };
        TlsClient peer = TlsClient.dial(Objects.requireNonNull(address).getPort());
        if (port == Port.LEAF_NODES || port == Port.CLIENTS) {
            peer.readLine();
        }
        return peer.startTls(TlsFiles.client("client"))
                .send(
                        switch (port) {
                            case CLUSTER ->
                                "CONNECT {\"name\":\"NB\",\"cluster\":\"C1\"}\r\n"
                                        + "INFO {\"server_id\":\"NB\",\"server_name\":\"B\",\"cluster\":\"C1\"}\r\n";
                            case GATEWAY ->
                                "CONNECT {\"name\":\"NB\",\"gateway\":\"C2\"}\r\n"
                                        + "INFO {\"server_id\":\"NB\",\"server_name\":\"B\",\"gateway\":\"C2\"}\r\n";
                            case LEAF_NODES, CLIENTS -> "CONNECT {\"name\":\"B\",\"verbose\":false}\r\n";
                        });
    }

    private static boolean answersPing(TlsClient peer) throws IOException {
        try {
            String line = peer.send("PING\r\n").readLine();
            while (!line.isEmpty() && !line.equals("PONG\r\n")) {
                line = peer.readLine();
            }
            return !line.isEmpty();
        } catch (SocketException | SSLException closed) {
            return false;
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldCloseOnlyWhoIsNoLongerPinned(Port port) throws IOException {
        String key = TlsFiles.keyDigest("client");
        try (NatsBroker broker = NatsBroker.builder()
                        .options(pinning(key))
                        .clock(new ManualClock(Instant.now()))
                        .start();
                TlsClient peer = logIn(broker, port)) {
            assertThat(answersPing(peer)).isTrue();

            broker.reload(pinning(key, OTHER_KEY));
            assertThat(answersPing(peer)).isTrue();

            broker.reload(pinning(OTHER_KEY));
            // The first may be read before the task that the reload has given to the event loop.
            assertThat(answersPing(peer) && answersPing(peer)).isFalse();
        }
    }
}
