package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What servers of a cluster settle by INFO: names, addresses, JetStream, compression and permissions. */
class RouteTermsTest {
    private static final String NAMED = "server_name: A\ncluster { name: C1, listen: \"127.0.0.1:-1\" }";
    private static final String UNNAMED = "server_name: A\ncluster { listen: \"127.0.0.1:-1\" }";

    @Test
    void shouldKeepOutOfTheJetStreamOfANatsServer(@TempDir Path store) {
        assumeFalse(TestServer.isReference());
        try (TestServer server = TestServer.start(NAMED, "jetstream { store_dir: '" + store + "' }");
                RoutePeer without = RoutePeer.join(server, "B");
                RoutePeer with = RoutePeer.open(server)) {
            with.sendConnect("C", "").sendInfo("C", ",\"jetstream\":true");

            assertThat(without.info().has("jetstream")).isFalse();
            assertThat(with.readUntilClosed())
                    .startsWith("-ERR 'JetStream runs on both \"A\" and \"C\"")
                    .contains("on one kind of server only");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"accept", "s2_auto", "s2_fast", "s2_best"})
    void shouldDeclineCompression(String mode) {
        try (TestServer server = TestServer.start(NAMED.replace(" }", ", compression: off }"));
                RawClient client = server.connect();
                RoutePeer peer = RoutePeer.join(server, "B", ",\"compression\":\"" + mode + "\"")) {
            client.send("SUB foo 1\r\n").expectSilenceUntilPong();

            assertThat(peer.info().path("compression").asString("off")).isEqualTo("off");
            peer.expectUntilPong("RS+ $G foo");
        }
    }

    @Test
    void shouldServeTwoOtherServersWithOneName() {
        try (TestServer server = TestServer.start(NAMED);
                RawClient client = server.connect();
                RoutePeer first = RoutePeer.join(server, "B");
                RoutePeer second = introduce(server, "C", "B", "C1", false).sync()) {
            first.send("RS+ $G foo\r\n").sync();
            second.send("RS+ $G foo\r\n").sync();

            client.send("PUB foo 1\r\nx\r\n").expectSilenceUntilPong();

            assertThat(first.linesUntilPong()).containsOnlyOnce("RMSG $G foo 1");
            assertThat(second.linesUntilPong()).containsOnlyOnce("RMSG $G foo 1");
        }
    }

    @Test
    void shouldLookForALostServerAtTheAddressOfItsInfo() {
        try (TestServer server = TestServer.start(NAMED);
                PeerListener port = new PeerListener()) {
            try (RoutePeer peer = RoutePeer.join(server, "B", ",\"port\":" + port.port())) {
                peer.socket().shutdownOutput();
                peer.readUntilClosed();
            }

            server.advance(Duration.ofSeconds(3));

            try (RawClient again = port.accept()) {
                assertThat(again.readLine()).startsWith("CONNECT {").contains("\"cluster\":\"C1\"");
            }
        }
    }

    /** Random names are of letters and digits, so that "!" is less than all of them, and "~" is greater. */
    @ParameterizedTest
    @CsvSource({"!, false", "~, true"})
    void shouldTakeOverAConfiguredOrGreaterClusterNameAndEndOtherRoutes(String name, boolean isDynamic) {
        try (TestServer server = TestServer.start(UNNAMED);
                RoutePeer before =
                        introduce(server, "B", "B", clusterOf(server), true).sync();
                RoutePeer winner = introduce(server, "C", "C", name, isDynamic).sync();
                RoutePeer after = RoutePeer.open(server)) {
            assertThat(before.info().path("cluster_dynamic").asBoolean()).isTrue();
            assertThat(after.info().path("cluster").asString()).isEqualTo(name);
            before.readUntilClosed();
            winner.sync();
        }
    }

    @Test
    void shouldKeepItsClusterNameBesideALesserOne() {
        try (TestServer server = TestServer.start(UNNAMED);
                RoutePeer lesser = introduce(server, "B", "B", "!", true)) {
            lesser.socket().shutdownOutput();
            lesser.readUntilClosed();

            assertThat(clusterOf(server))
                    .hasSize(22)
                    .isEqualTo(lesser.info().path("cluster").asString());
        }
    }

    @Test
    void shouldKeepAConfiguredClusterNameThatItTookOver() {
        try (TestServer server = TestServer.start(UNNAMED);
                RoutePeer first = RoutePeer.join(server, "B");
                RoutePeer other = introduce(server, "C", "C", "ZZ", false)) {
            assertThat(other.readUntilClosed()).contains("cluster name \"ZZ\" does not match \"C1\"");
            first.sync();
        }
    }

    @Test
    void shouldTellAgainOfSubjectsThatTheOtherServerExportsAfterAReload() {
        try (TestServer server = TestServer.start(NAMED);
                RawClient client = server.connect();
                RoutePeer peer = RoutePeer.join(server, "B", ",\"export\":{\"allow\":[\"old.\\u003e\"]}")) {
            client.send("SUB old.a 1\r\nSUB new.a 2\r\nSUB new.b g 3\r\nSUB never 4\r\n")
                    .expectSilenceUntilPong();
            peer.sync();

            // Go writes ">" as an escape.
            peer.sendInfo("B", ",\"export\":{\"allow\":[\"old.\\u003e\",\"new.\\u003e\"]}");

            String members = TestServer.isReference() ? "" : "1"; // it forgets them here
            assertThat(peer.linesUntilPong()).containsExactlyInAnyOrder("RS+ $G new.a", "RS+ $G new.b g " + members);
            client.send("UNSUB 2\r\n").expectSilenceUntilPong();
            peer.expectUntilPong("RS- $G new.a");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"GET / HTTP/1.1\r\nHost: a\r\n\r\n", "\u0016\u0003\u0001\u0002\u0000", "SSH-2.0-OpenSSH_9\r\n"})
    void shouldTurnAwayForeignProtocols(String greeting) {
        try (TestServer server = TestServer.start(NAMED);
                RoutePeer member = RoutePeer.join(server, "B");
                RoutePeer stranger = RoutePeer.open(server)) {
            assertThat(stranger.send(greeting).readUntilClosed()).isEqualTo("-ERR 'Authorization Violation'\r\n");
            member.sync();
        }
    }

    private static String clusterOf(TestServer server) {
        try (RoutePeer peer = RoutePeer.open(server)) {
            return peer.info().path("cluster").asString();
        }
    }

    private static RoutePeer introduce(TestServer server, String id, String name, String cluster, boolean isDynamic) {
        String said = ("{'name':'%1$s','server_id':'%1$s','server_name':'%2$s','cluster':'%3$s','cluster_dynamic':%4$b,"
                        + "'proto':3,'host':'127.0.0.1','port':0}\r\n")
                .formatted(RoutePeer.id(id), name, cluster, isDynamic)
                .replace('\'', '"');
        return RoutePeer.open(server).send("CONNECT " + said + "INFO " + said);
    }
}
