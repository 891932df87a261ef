package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.transport.TlsClient;
import dev.natsbroker.broker.transport.TlsFiles;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** In operator mode a certificate lets nobody in, whatever {@code verify_and_map} says, as with nats-server 2.15.1. */
class OperatorCertificateTest {
    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey SYSTEM = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey USER = Tokens.key(NKey.Type.USER);

    private final TestServer server = TestServer.start(
            "operator: " + Tokens.operator(OPERATOR, ""),
            "system_account: " + SYSTEM.publicKey(),
            "resolver: MEMORY",
            "resolver_preload { " + SYSTEM.publicKey() + ": " + Tokens.account(OPERATOR, SYSTEM, "", "") + " }",
            "tls { verify_and_map: true, cert_file: '" + TlsFiles.path("server-rsa.pem") + "', key_file: '"
                    + TlsFiles.path("server-rsa-key.pem") + "', ca_file: '" + TlsFiles.path("ca.pem") + "' }");

    @AfterEach
    void stop() {
        server.close();
    }

    private String login(String fields) throws IOException {
        try (TlsClient client = TlsClient.dial(server.port())) {
            client.readLine(); // INFO
            return client.startTls(TlsFiles.client("client"))
                    .send("CONNECT {\"verbose\":false" + fields + "}\r\nPING\r\n")
                    .readLine();
        }
    }

    @Test
    void shouldLetInTokensOnly() throws IOException {
        String token = Tokens.user(SYSTEM, USER, "", "'bearer_token':true");

        assertThat(login("")).isEqualTo("-ERR 'Authorization Violation'\r\n");
        assertThat(login(",\"jwt\":\"" + token + '"')).isEqualTo("PONG\r\n");
    }
}
