package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A cluster whose servers tell each other of some subjects only, and that want a password. */
class RoutePermissionsTest {
    private static final String LOGIN = ",\"user\":\"route\",\"pass\":\"%s\"";

    @AutoClose
    private final TestServer server = TestServer.start("""
            server_name: A
            cluster {
              name: C1
              listen: "127.0.0.1:-1"
              authorization { user: route, password: "$2a$04$1yA6WgXEP2ujGy7vKP4iGuyqweZHrKz9EMTepqI5pYaY3F1XeQe8m", timeout: 10 }
              permissions { import: ["foo.*", "bar.>"], export { allow: ["foo.*", "bar.>"], deny: "bar.secret" } }
            }
            """);

    private RoutePeer join() {
        RoutePeer peer = RoutePeer.open(server);
        peer.sendConnect("B", LOGIN.formatted("secret")).sendInfo("B", "");
        return peer.sync();
    }

    @Test
    void shouldSayWhatItAllows() {
        try (RoutePeer peer = RoutePeer.open(server)) {
            assertThat(peer.info().path("auth_required").asBoolean()).isTrue();
            assertThat(peer.info().path("import").toString()).isEqualTo("{\"allow\":[\"foo.*\",\"bar.>\"]}");
            assertThat(peer.info().path("export").toString())
                    .isEqualTo("{\"allow\":[\"foo.*\",\"bar.>\"],\"deny\":[\"bar.secret\"]}");
        }
    }

    @Test
    void shouldRejectAWrongPassword() {
        try (RoutePeer peer = RoutePeer.open(server)) {
            peer.sendConnect("B", LOGIN.formatted("wrong"));

            assertThat(peer.readUntilClosed()).isEqualTo("-ERR 'Authorization Violation'\r\n");
        }
    }

    @Test
    void shouldAskForImportedSubjectsOnly() {
        try (RoutePeer peer = join();
                RawClient client = server.connect()) {
            client.send("SUB foo.a 1\r\nSUB other 2\r\nSUB bar.a.b q 3\r\nSUB > 4\r\n")
                    .expectSilenceUntilPong();

            peer.expectUntilPong("RS+ $G foo.a", "RS+ $G bar.a.b q 1");
        }
    }

    @Test
    void shouldKeepDeniedSubjectsFromAWildcard() {
        try (RoutePeer peer = join();
                RawClient client = server.connect()) {
            peer.send("RS+ $G bar.>\r\n").sync();

            client.send("PUB bar.secret 1\r\nx\r\nPUB bar.open 1\r\nx\r\n").expectSilenceUntilPong();

            peer.expectUntilPong("RMSG $G bar.open 1", "x");
        }
    }

    @Test
    void shouldGiveExportedSubjectsOnly() {
        try (RoutePeer peer = join();
                RawClient client = server.connect()) {
            peer.send("RS+ $G foo.a\r\nRS+ $G other\r\nRS+ $G bar.secret\r\n").sync();

            client.send("PUB foo.a 1\r\nx\r\nPUB other 1\r\nx\r\nPUB bar.secret 1\r\nx\r\n")
                    .expectSilenceUntilPong();

            peer.expectUntilPong("RMSG $G foo.a 1", "x");
        }
    }
}
