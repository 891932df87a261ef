package dev.natsbroker.broker.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.cluster.leaf.LeafFigures;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ReservedPort;
import dev.natsbroker.broker.transport.TlsFiles;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Servers of ours that extend each other, seen by their clients. */
class LeafNodesTest {
    private final List<NatsBroker> servers = new ArrayList<>();

    private NatsBroker start(String name, String conf) {
        BrokerOptions options = ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText("server_name: " + name + "\nlisten: \"127.0.0.1:-1\"\n" + conf, BrokerOptions.defaults())
                .options();
        NatsBroker server = NatsBroker.builder().options(options).start();
        servers.add(server);
        return server;
    }

    @AfterEach
    void stopAll() {
        servers.forEach(NatsBroker::stop);
    }

    private static String remote(NatsBroker hub, String fields) {
        URI uri = Objects.requireNonNull(hub.leafNodeUri());
        return "leafnodes { remotes: [{ url: \"" + uri + "\", " + fields + " }] }\n";
    }

    private static List<LeafFigures> leafs(NatsBroker server) {
        return Objects.requireNonNull(server.view().servers()).leafNodes(true);
    }

    private static void awaitInterest(NatsBroker server, String subject) {
        Await.until(
                "interest in " + subject + " at " + server.view().serverName(),
                () -> leafs(server).stream()
                        .flatMap(leaf -> leaf.connection().subscriptions().stream())
                        .anyMatch(subscription -> subscription.subject().equals(subject)));
    }

    private static RawClient connect(NatsBroker server) {
        return RawClient.connect(server.port()).answeringPings();
    }

    @Test
    void shouldExtendAServerBothWays() {
        NatsBroker hub = start("H", "leafnodes { listen: \"127.0.0.1:-1\" }");
        NatsBroker leaf = start("L", remote(hub, ""));
        try (RawClient there = connect(leaf);
                RawClient here = connect(hub)) {
            there.send("SUB down 1\r\n").expectSilenceUntilPong();
            here.send("SUB up 2\r\n").expectSilenceUntilPong();
            awaitInterest(hub, "down");
            awaitInterest(leaf, "up");

            here.send("PUB down 2\r\nhi\r\n");
            there.send("PUB up 2\r\nho\r\n");

            there.expect("MSG down 1 2\r\nhi\r\n");
            here.expect("MSG up 2 2\r\nho\r\n");
        }
    }

    @Test
    void shouldGoOnAloneAndJoinAgain() {
        ReservedPort port = new ReservedPort();
        String ofHub = "leafnodes { listen: \"127.0.0.1:" + port.number() + "\" }";
        NatsBroker hub = start("H", ofHub);
        NatsBroker leaf = start("L", remote(hub, "").replace("leafnodes {", "leafnodes { reconnect: \"20ms\","));
        try (port;
                RawClient first = connect(leaf);
                RawClient second = connect(leaf)) {
            first.send("SUB foo 1\r\n").expectSilenceUntilPong();
            awaitInterest(hub, "foo");

            hub.stop();
            second.send("PUB foo 5\r\nalone\r\n");
            first.expect("MSG foo 1 5\r\nalone\r\n");

            NatsBroker again = start("H2", ofHub);
            awaitInterest(again, "foo");
            try (RawClient client = connect(again)) {
                client.send("PUB foo 5\r\nagain\r\n");
                first.expect("MSG foo 1 5\r\nagain\r\n");
            }
        }
    }

    @Test
    @Tag("full")
    void shouldBringMessagesThroughAClusterToALeafNodeOnce() {
        try (TestCluster cluster = TestCluster.startWith(2, "", "leafnodes { listen: \"127.0.0.1:-1\" }")) {
            NatsBroker leaf = start("L", remote(cluster.get(0), ""));
            NatsBroker other = start("M", remote(cluster.get(1), ""));
            try (RawClient subscriber = connect(leaf);
                    RawClient neighbour = connect(other);
                    RawClient publisher = cluster.connect(1)) {
                subscriber.send("SUB foo 1\r\n").expectSilenceUntilPong();
                neighbour.send("SUB foo 2\r\n").expectSilenceUntilPong();
                awaitInterest(cluster.get(0), "foo");
                awaitInterest(cluster.get(1), "foo");
                awaitInterest(leaf, "foo");
                awaitInterest(other, "foo");
                cluster.awaitInterest(1, 1);

                publisher.send("PUB foo 2\r\nhi\r\n").expectSilenceUntilPong();
                subscriber.expect("MSG foo 1 2\r\nhi\r\n");
                neighbour.expect("MSG foo 2 2\r\nhi\r\n");
                neighbour.send("PUB foo 2\r\nho\r\n").expect("MSG foo 2 2\r\nho\r\n");
                subscriber.expect("MSG foo 1 2\r\nho\r\n").expectSilenceUntilPong();
            }
        }
    }

    @Test
    void shouldRejectALeafNodeThatNamesItselfLikeTheCluster() {
        try (TestCluster cluster = TestCluster.startWith(1, "", "leafnodes { listen: \"127.0.0.1:-1\" }");
                RawClient leaf = RawClient.open(
                        Objects.requireNonNull(cluster.get(0).leafNodeUri()).getPort())) {
            leaf.send("CONNECT {\"name\":\"L\",\"cluster\":\"C1\"}\r\n");

            assertThat(leaf.readUntilClosed()).isEqualTo("-ERR 'remote leafnode has same cluster name'\r\n");
        }
    }

    @Test
    void shouldConnectByTlsAndKeepToWhatIsDenied() {
        String hubTls = "tls { cert_file: '%s', key_file: '%s', timeout: 5 }"
                .formatted(TlsFiles.path("peer.pem"), TlsFiles.path("peer-key.pem"));
        NatsBroker hub = start("H", "leafnodes { listen: \"127.0.0.1:-1\", " + hubTls + " }");
        NatsBroker leaf = start(
                "L",
                remote(
                        hub,
                        "tls { ca_file: '" + TlsFiles.path("peer-ca.pem")
                                + "', timeout: 5 }, deny_exports: \"secret.>\", deny_imports: [\"noise\"]"));
        try (RawClient there = connect(leaf);
                RawClient here = connect(hub)) {
            there.send("SUB > 1\r\n").expectSilenceUntilPong();
            here.send("SUB > 2\r\n").expectSilenceUntilPong();
            awaitInterest(hub, ">");
            awaitInterest(leaf, ">");

            here.send("PUB noise 1\r\nx\r\nPUB news 1\r\nx\r\n");
            here.expect("MSG noise 2 1\r\nx\r\nMSG news 2 1\r\nx\r\n");
            there.expect("MSG news 1 1\r\nx\r\n").send("PUB secret.a 1\r\nx\r\nPUB open 1\r\nx\r\n");
            there.expect("MSG secret.a 1 1\r\nx\r\nMSG open 1 1\r\nx\r\n");

            here.expect("MSG open 2 1\r\nx\r\n").expectSilenceUntilPong();
        }
    }

    @Test
    void shouldConnectByWebSocket() {
        NatsBroker hub = start(
                "H", "leafnodes { listen: \"127.0.0.1:-1\" }\nwebsocket { listen: \"127.0.0.1:-1\", no_tls: true }");
        NatsBroker leaf = start("L", "leafnodes { remotes: [{ url: \"" + hub.webSocketUri() + "\" }] }");
        try (RawClient there = connect(leaf);
                RawClient here = connect(hub)) {
            there.send("SUB foo 1\r\n").expectSilenceUntilPong();
            awaitInterest(hub, "foo");
            String large = "x".repeat(300_000) + "\r\n";

            here.send("PUB foo 300000\r\n" + large);

            there.expect("MSG foo 1 300000\r\n");
            assertThat(new String(there.receive(large.length()), US_ASCII).equals(large))
                    .isTrue();
        }
    }

    @Test
    void shouldBeTheHubOfAServerThatItConnectsTo() {
        NatsBroker spoke = start("S", "leafnodes { listen: \"127.0.0.1:-1\" }");
        NatsBroker hub = start("H", remote(spoke, "hub: true"));
        try (RawClient there = connect(spoke);
                RawClient here = connect(hub)) {
            there.send("SUB foo 1\r\n").expectSilenceUntilPong();
            awaitInterest(hub, "foo");

            here.send("PUB foo 2\r\nhi\r\n");

            there.expect("MSG foo 1 2\r\nhi\r\n");
            assertThat(leafs(hub).get(0).isSpoke()).isFalse();
            assertThat(leafs(spoke).get(0).isSpoke()).isTrue();
        }
    }
}
