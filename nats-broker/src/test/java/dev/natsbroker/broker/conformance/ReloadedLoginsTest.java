package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.transport.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** What a reload means for open connections beside other users, as with nats-server 2.15.1. */
class ReloadedLoginsTest {
    @Test
    void shouldCloseThoseBeyondALowerMaxConnections() {
        try (TestServer server = TestServer.start("max_connections: 1");
                RawClient client = server.connect().answeringPings().expectSilenceUntilPong()) {
            server.reload("max_connections: 0");

            client.expect("-ERR 'maximum connections exceeded'\r\n").expectClosed();
        }
    }

    @Test
    void shouldCloseThoseWhoseCertificateIsNoLongerPinned() throws IOException {
        String pinned = Files.readString(TlsFiles.path("client-key.sha256")).strip();
        String conf = LoginSetup.tls("pinned_certs: [ \"" + pinned + "\" ], verify");
        try (TestServer server = TestServer.start(conf);
                LoginPeer client = LoginPeer.open(server, LoginModel.Port.CLIENT, true)) {
            assertThat(client.logIn("")).isEqualTo("$G");
            server.reload(conf);
            assertThat(client.publishes()).isTrue();

            server.reload(conf.replace(pinned, "0".repeat(pinned.length())));

            assertThat(client.readUntil(line -> false)).isIn("", "-ERR 'Authorization Violation'");
        }
    }

    @Test
    void shouldLetAServiceAnswerWhatItWasAskedBeforeAReload() {
        assumeFalse(TestServer.isReference(), "nats-server forgets the requests");
        String conf =
                "authorization { users: [ { user: service, permissions { allow_responses: true } }, { user: asker } ] }";
        try (TestServer server = TestServer.start(conf);
                RawClient service = server.connect("\"user\":\"service\"")
                        .send("SUB ask 1\r\n")
                        .expectSilenceUntilPong();
                RawClient asker = server.connect("\"user\":\"asker\"").send("SUB reply 1\r\nPUB ask reply 0\r\n\r\n")) {
            service.expect("MSG ask 1 reply 0\r\n\r\n");

            server.reload(conf);
            service.send("PUB reply 0\r\n\r\n");

            asker.expect("MSG reply 1 0\r\n\r\n");
        }
    }
}
