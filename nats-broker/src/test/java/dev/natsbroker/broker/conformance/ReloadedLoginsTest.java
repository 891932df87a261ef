package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.transport.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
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
    void shouldCloseThoseBeyondALowerLimitOfTheirAccount() {
        String conf = """
                accounts {
                  A { users: [{ user: a, password: p }], limits { max_connections: %d } }
                  B { users: [{ user: b, password: p }], limits { max_subscriptions: %d } }
                }""";
        try (TestServer server = TestServer.start(conf.formatted(9, 9));
                RawClient oldest = logIn(server, "a");
                RawClient newest = logIn(server, "a");
                RawClient modest = logIn(server, "b").send("SUB x 1\r\n").expectSilenceUntilPong();
                RawClient greedy =
                        logIn(server, "b").send("SUB x 1\r\nSUB y 2\r\n").expectSilenceUntilPong()) {
            server.reload(conf.formatted(1, 1));

            greedy.expect("-ERR 'maximum subscriptions exceeded'\r\n").expectClosed();
            assumeFalse(
                    TestServer.isReference(),
                    "nats-server picks any connection, and closes one that is just at its limit");
            modest.expectSilenceUntilPong();
            newest.expect("-ERR 'maximum account active connections exceeded'\r\n")
                    .expectClosed();
            oldest.expectSilenceUntilPong();
        }
    }

    private static RawClient logIn(TestServer server, String user) {
        return server.connect("\"user\":\"" + user + "\"", "\"pass\":\"p\"")
                .answeringPings()
                .expectSilenceUntilPong();
    }

    @Test
    @Tag("full")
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
    void shouldRejectACertificateThatWasUnpinnedBetweenTheHandshakeAndTheLogin() throws IOException {
        String pinned = Files.readString(TlsFiles.path("client-key.sha256")).strip();
        String conf = LoginSetup.tls("pinned_certs: [ \"" + pinned + "\" ], verify");
        try (TestServer server = TestServer.start(conf);
                LoginPeer client = LoginPeer.open(server, LoginModel.Port.CLIENT, true)) {
            server.reload(conf.replace(pinned, "0".repeat(pinned.length())));

            assertThat(client.logIn("")).isNull();
        }
    }

    @Test
    void shouldCloseTheLeafNodeOfAConfiguredUserWhenItsAccountExpires() throws IOException {
        assumeFalse(TestServer.isReference(), "moves the clock");
        NKey operator = Tokens.key(NKey.Type.OPERATOR);
        NKey system = Tokens.key(NKey.Type.ACCOUNT);
        NKey edge = Tokens.key(NKey.Type.ACCOUNT);
        long expires = EmbeddedServer.START.getEpochSecond() + 30;
        try (TestServer server = TestServer.start(
                        "operator: " + Tokens.operator(operator, ""),
                        "system_account: " + system.publicKey(),
                        "resolver: MEMORY",
                        "resolver_preload {",
                        system.publicKey() + ": " + Tokens.account(operator, system, "", ""),
                        edge.publicKey() + ": " + Tokens.account(operator, edge, "'exp':" + expires, ""),
                        "}",
                        "leafnodes { listen: \"127.0.0.1:-1\"",
                        "authorization { user: edge, password: edge, account: " + edge.publicKey() + " } }");
                LoginPeer leaf = LoginPeer.open(server, LoginModel.Port.LEAF, false)) {
            assertThat(leaf.logIn(LoginModel.Shown.LEAF_USER)).isEqualTo(edge.publicKey());

            server.advance(Duration.ofSeconds(60));

            assertThat(leaf.readUntil(line -> line.startsWith("-ERR")))
                    .isEqualTo("-ERR 'Account Authentication Expired'");
            try (LoginPeer next = LoginPeer.open(server, LoginModel.Port.LEAF, false)) {
                assertThat(next.logIn(LoginModel.Shown.LEAF_USER)).isNull();
            }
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
