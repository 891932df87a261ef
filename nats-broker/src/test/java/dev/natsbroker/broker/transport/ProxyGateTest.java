package dev.natsbroker.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.HandshakeFirst;
import dev.natsbroker.broker.config.TlsOptions;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The header of a proxy comes in plain text, before the handshake. */
@Tag("full")
class ProxyGateTest {
    private static final String HEADER = "PROXY TCP4 1.2.3.4 5.6.7.8 1111 4222\r\n";

    private static TlsServer start(TlsOptions.Builder tls) {
        return TlsServer.start(tls, options -> options.listen(listen -> listen.proxyProtocol(true)));
    }

    private static String address(TlsServer server) {
        server.tlsOfClient(); // waits for the only client
        var traffic = server.broker()
                .view()
                .clients()
                .open()
                .iterator()
                .next()
                .snapshot(false)
                .traffic();
        return traffic.ip() + ":" + traffic.port();
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void shouldReadTheHeaderBeforeTheHandshake(boolean handshakeFirst, boolean withHeader) throws IOException {
        // given
        TlsOptions.Builder tls = TlsFiles.server("server-rsa");
        try (TlsServer server = start(handshakeFirst ? tls.handshakeFirst(HandshakeFirst.ON) : tls);
                TlsClient client = server.dial()) {
            String info = handshakeFirst ? "" : client.readLine();

            // when
            client.send(withHeader ? HEADER : "").startTls(TlsFiles.client(null));
            String later = handshakeFirst ? client.readLine() : "";
            String pong = client.ping();

            // then
            assertThat(info).doesNotContain("client_ip");
            assertThat(pong).isEqualTo("PONG\r\n");
            assertThat(address(server)).matches(withHeader ? "1\\.2\\.3\\.4:1111" : "127\\.0\\.0\\.1:\\d+");
            assertThat(later.contains("\"client_ip\":\"1.2.3.4\"")).isEqualTo(handshakeFirst && withHeader);
        }
    }

    @Test
    void shouldSayInTheLogWhatIsWrongWithAHeader() throws IOException {
        try (TlsServer server = start(TlsFiles.server("server-rsa"));
                TlsClient client = server.dial()) {
            client.readLine();

            client.send("PROXY TCP4 x y 1 2\r\n");

            assertThat(client.readToEnd()).isEmpty();
            assertThat(server.closeReason()).isEqualTo("Protocol Violation");
            assertThat(server.log())
                    .anyMatch(line -> line.startsWith("[WRN] 127.0.0.1:")
                            && line.endsWith(
                                    "Error reading PROXY protocol header: invalid PROXY protocol header: \"x\" is"
                                            + " not a valid address for TCP4"));
        }
    }
}
