package dev.natsbroker.broker.cluster;

import static dev.natsbroker.broker.cluster.LinkedServers.assertCrosses;
import static dev.natsbroker.broker.cluster.LinkedServers.awaitInterest;
import static dev.natsbroker.broker.cluster.LinkedServers.connect;
import static dev.natsbroker.broker.cluster.LinkedServers.interestAt;
import static dev.natsbroker.broker.cluster.LinkedServers.linksOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.cluster.leaf.LeafFigures;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.conformance.Tokens;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.transport.TlsFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a leaf node reaches its hub, signs in there, and what it hears of other leaf nodes. */
@Tag("full")
class LeafRemotesTest {
    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey ACCOUNT = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey USER = Tokens.key(NKey.Type.USER);
    private static final NKey STRANGER = Tokens.key(NKey.Type.USER);

    @AutoClose
    private final LinkedServers servers = new LinkedServers();

    @ParameterizedTest
    @CsvSource({"true, true", "true, auto", "auto, true"})
    void shouldBeginWithTheTlsHandshake(String ofHub, String ofLeaf) {
        NatsBroker hub = tlsHub(ofHub);
        NatsBroker leaf = leaf("L", hub, tls("peer-ca.pem", ofLeaf));

        assertCrosses("down", hub, leaf);
        assertCrosses("up", leaf, hub);
    }

    @Test
    void shouldSayNothingInPlainTextWhereTheHandshakeComesFirst() {
        URI uri = Objects.requireNonNull(tlsHub("true").leafNodeUri());
        try (RawClient plain = RawClient.dial(uri.getPort())) {
            assertThat(plain.send("CONNECT {}\r\n").readUntilClosed()).doesNotContain("INFO");
        }
    }

    @ParameterizedTest
    @CsvSource({"true, ca.pem", "false, peer-ca.pem"})
    void shouldNotJoinAHubThatIsNotTrustedOrSpeaksFirst(String ofHub, String authority) {
        NatsBroker leaf = leaf("L", tlsHub(ofHub), tls(authority, "true"));

        servers.awaitLog("TLS leafnode handshake error");
        assertThat(linksOf(leaf).leafNodes(false)).isEmpty();
    }

    @Test
    void shouldSignInByNkey() {
        NatsBroker hub = nkeyHub();

        assertExtends(hub, "EDGE", leaf("L", hub, "nkey: " + USER.seed()));
    }

    @Test
    void shouldRejectAnotherNkey() {
        NatsBroker hub = nkeyHub();
        leaf("L", hub, "nkey: " + STRANGER.seed());

        assertRefuses(hub);
    }

    @Test
    void shouldSignInByCredentialsFile(@TempDir Path folder) throws IOException {
        NatsBroker hub = operatedHub();

        assertExtends(hub, ACCOUNT.publicKey(), leaf("L", hub, credentials(folder, USER)));
    }

    @Test
    void shouldSignInWithTheNkeyOfAReload() {
        NatsBroker hub = nkeyHub();
        NatsBroker leaf = leaf("L", hub, "nkey: " + STRANGER.seed());
        assertRefuses(hub);

        leaf.reload(LinkedServers.options("L", remote(hub, "nkey: " + USER.seed())));

        assertExtends(hub, "EDGE", leaf);
    }

    @Test
    void shouldReadTheCredentialsFileAgainOnAReload(@TempDir Path folder) throws IOException {
        NatsBroker hub = operatedHub();
        NatsBroker leaf = leaf("L", hub, credentials(folder, STRANGER));
        assertRefuses(hub);

        leaf.reload(LinkedServers.options("L", remote(hub, credentials(folder, USER))));

        assertExtends(hub, ACCOUNT.publicKey(), leaf);
    }

    @Test
    void shouldKeepItsCredentialsIfTheirFileIsGoneOnAReload(@TempDir Path folder) throws IOException {
        NatsBroker hub = operatedHub();
        String fields = credentials(folder, USER);
        NatsBroker leaf = leaf("L", hub, fields);
        Files.delete(folder.resolve("leaf.creds"));

        leaf.reload(LinkedServers.options("L", remote(hub, fields)));

        servers.awaitLog("the remote keeps those that it has");
        assertExtends(hub, ACCOUNT.publicKey(), leaf);
    }

    @Test
    void shouldRejectACredentialsFileWithTheSeedOfAnotherUser(@TempDir Path folder) throws IOException {
        NatsBroker hub = operatedHub();
        leaf("L", hub, credentials(folder, STRANGER));

        assertRefuses(hub);
    }

    @ParameterizedTest
    @CsvSource({"isolate_leafnode_interest: true, ''", "'', request_isolation: true"})
    void shouldNotTellAnIsolatedLeafNodeOfOthers(String ofHub, String ofLeaf) {
        NatsBroker hub = servers.start("H", port(ofHub));
        try (RawClient neighbour = connect(leaf("M", hub, ""))) {
            neighbour.send("SUB before 1\r\n");
            awaitInterest(hub, "before");
            NatsBroker isolated = leaf("L", hub, ofLeaf);
            assertCrosses("down", hub, isolated);
            neighbour.send("SUB after 2\r\n");
            awaitInterest(hub, "after");

            assertCrosses("up", isolated, hub); // follows all earlier interest

            assertThat(interestAt(isolated)).doesNotContain("before", "after");
        }
    }

    @Test
    void shouldIsolateOnlyTheLeafNodeThatAsksForIt() {
        NatsBroker hub = servers.start("H", port(""));
        leaf("L", hub, "request_isolation: true");

        assertCrosses("foo", leaf("M", hub, ""), leaf("N", hub, ""));
    }

    @Test
    void shouldGoThroughItsUrlsUntilAHubTakesIt() {
        String patient = port("authorization { timeout: 3600 }");
        NatsBroker first = servers.start("H1", patient);
        NatsBroker refusing = nkeyHub();
        NatsBroker last = servers.start("H3", patient);
        NatsBroker leaf =
                servers.start("L", """
                leafnodes {
                  reconnect: "20ms"
                  authorization { timeout: 3600 }
                  remotes: [{ urls: ["%s", "%s", "%s"], no_randomize: true }]
                }
                """.formatted(first.leafNodeUri(), refusing.leafNodeUri(), last.leafNodeUri()));
        try (RawClient subscriber = connect(leaf);
                RawClient publisher = connect(last)) {
            subscriber.send("SUB foo 1\r\n").expectSilenceUntilPong();
            publisher.expectSilenceUntilPong();
            awaitInterest(first, "foo");
            assertThat(linksOf(last).leafNodes(false)).isEmpty();

            first.stop();
            Await.until("the leaf node at the last hub", () -> {
                servers.advance(Duration.ofMillis(1));
                return interestAt(last).contains("foo");
            });

            publisher.send("PUB foo 2\r\nhi\r\n");
            subscriber.expect("MSG foo 1 2\r\nhi\r\n");
        }
    }

    @Test
    void shouldMoveToAServerThatHasJoinedTheClusterOfItsHub() {
        String conf =
                port("authorization { timeout: 3600 }") + "cluster { name: C, listen: \"127.0.0.1:-1\", routes: [";
        NatsBroker first = servers.start("H1", conf + "] }");
        NatsBroker leaf = servers.start(
                "L",
                "leafnodes { reconnect: \"20ms\", authorization { timeout: 3600 }, remotes: [{ url: \""
                        + first.leafNodeUri() + "\" }] }");
        assertCrosses("early", first, leaf);
        NatsBroker second = servers.start("H2", conf + "\"" + first.clusterUri() + "\"] }");
        servers.awaitLog("may also connect to 127.0.0.1:" + leafPortOf(second));

        first.stop();

        awaitLeafNodeAt(second);
    }

    /** The certificate holds {@code localhost}, but not the address at which the second server is found. */
    @Test
    void shouldLookForTheConfiguredNameInTheCertificateOfADiscoveredServer() {
        String conf = """
                leafnodes {
                  listen: "127.0.0.1:-1"
                  authorization { timeout: 3600 }
                  tls { cert_file: '%s', key_file: '%s', timeout: 3600 }
                }
                cluster { name: C, listen: "127.0.0.1:-1", routes: [%s] }
                """;
        Path certificate = TlsFiles.path("localhost.pem");
        Path key = TlsFiles.path("peer-key.pem");
        NatsBroker first = servers.start("H1", conf.formatted(certificate, key, ""));
        NatsBroker second = servers.start("H2", conf.formatted(certificate, key, "'" + first.clusterUri() + "'"));
        servers.start("L", """
                leafnodes {
                  reconnect: "20ms"
                  authorization { timeout: 3600 }
                  remotes: [{ url: "tls://localhost:%d", tls { ca_file: '%s', timeout: 3600 } }]
                }
                """.formatted(leafPortOf(first), certificate));
        servers.awaitLog("may also connect to 127.0.0.1:" + leafPortOf(second));

        first.stop();

        awaitLeafNodeAt(second);
    }

    @Test
    void shouldMoveToAnotherServerByWebSocket() {
        String conf = port("authorization { timeout: 3600 }")
                + "websocket { listen: \"127.0.0.1:-1\", no_tls: true, handshake_timeout: \"1h\" }\n"
                + "cluster { name: C, listen: \"127.0.0.1:-1\", routes: [";
        NatsBroker first = servers.start("H1", conf + "] }");
        NatsBroker second = servers.start("H2", conf + "\"" + first.clusterUri() + "\"] }");
        servers.start(
                "L",
                "leafnodes { reconnect: \"20ms\", authorization { timeout: 3600 }, remotes: [{ url: \""
                        + first.webSocketUri() + "\" }] }");
        servers.awaitLog("may also connect to 127.0.0.1:"
                + Objects.requireNonNull(second.webSocketUri()).getPort());

        first.stop();

        awaitLeafNodeAt(second);
    }

    @Test
    void shouldMoveFromAPlainUrlToAWebSocketAndReportIt() {
        NatsBroker first = servers.start("H1", port("authorization { timeout: 3600 }"));
        NatsBroker second = servers.start(
                "H2",
                port("authorization { timeout: 3600 }")
                        + "websocket { listen: \"127.0.0.1:-1\", no_tls: true, handshake_timeout: \"1h\" }");
        NatsBroker leaf = servers.start("L", """
                leafnodes {
                  reconnect: "20ms", authorization { timeout: 3600 }
                  remotes: [{ urls: ["%s", "%s"], no_randomize: true }]
                }
                """.formatted(first.leafNodeUri(), second.webSocketUri()));
        awaitLeafNodeAt(first);
        assertThat(linksOf(first).leafNodes(false)).noneMatch(LeafFigures::isWebSocket);

        first.stop();

        awaitLeafNodeAt(second);
        assertCrosses("news", leaf, second);
        assertThat(linksOf(second).leafNodes(false)).singleElement().matches(LeafFigures::isWebSocket);
        assertThat(linksOf(leaf).leafNodes(false)).singleElement().matches(LeafFigures::isWebSocket);
    }

    private void awaitLeafNodeAt(NatsBroker hub) {
        Await.until("the leaf node at " + hub.view().serverName(), () -> {
            servers.advance(Duration.ofMillis(1));
            return !linksOf(hub).leafNodes(false).isEmpty();
        });
    }

    private static int leafPortOf(NatsBroker hub) {
        return Objects.requireNonNull(hub.leafNodeUri()).getPort();
    }

    private static String port(String fields) {
        return "leafnodes { listen: \"127.0.0.1:-1\", " + fields + " }\n";
    }

    private NatsBroker leaf(String name, NatsBroker hub, String fields) {
        return servers.start(name, remote(hub, fields));
    }

    private static String remote(NatsBroker hub, String fields) {
        return "leafnodes { remotes: [{ url: \"" + hub.leafNodeUri() + "\", " + fields + " }] }";
    }

    private NatsBroker tlsHub(String first) {
        return servers.start(
                "H",
                port("tls { cert_file: '%s', key_file: '%s', timeout: 30, handshake_first: %s }"
                        .formatted(TlsFiles.path("peer.pem"), TlsFiles.path("peer-key.pem"), first)));
    }

    private static String tls(String authority, String first) {
        return "tls { ca_file: '%s', timeout: 30, handshake_first: %s }".formatted(TlsFiles.path(authority), first);
    }

    private NatsBroker nkeyHub() {
        return servers.start(
                "H", port("authorization { nkey: " + USER.publicKey() + ", account: EDGE }") + "accounts { EDGE {} }");
    }

    private NatsBroker operatedHub() {
        return servers.start(
                "H",
                port("")
                        + """
                operator: "%s"
                resolver: MEMORY
                resolver_preload { %s: "%s" }
                """.formatted(
                                        Tokens.operator(OPERATOR, ""),
                                        ACCOUNT.publicKey(),
                                        Tokens.account(OPERATOR, ACCOUNT, "", "")));
    }

    private static String credentials(Path folder, NKey signer) throws IOException {
        Path file = Files.writeString(
                folder.resolve("leaf.creds"), """
                -----BEGIN NATS USER JWT-----
                %s
                ------END NATS USER JWT------

                -----BEGIN USER NKEY SEED-----
                %s
                ------END USER NKEY SEED------
                """.formatted(Tokens.user(ACCOUNT, USER, "", ""), signer.seed()));
        return "credentials: '" + file + "'";
    }

    private static void assertExtends(NatsBroker hub, String account, NatsBroker leaf) {
        try (RawClient client = connect(leaf)) {
            client.send("SUB foo 1\r\n");
            awaitInterest(hub, "foo");
            assertThat(linksOf(hub).leafNodes(false))
                    .extracting(LeafFigures::account)
                    .containsExactly(account);
        }
    }

    private void assertRefuses(NatsBroker hub) {
        servers.awaitLog("Authorization Violation");
        assertThat(linksOf(hub).leafNodes(false)).isEmpty();
    }
}
