package dev.natsbroker.broker.cluster;

import static dev.natsbroker.broker.cluster.LinkedServers.assertCrosses;
import static dev.natsbroker.broker.cluster.LinkedServers.linksOf;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.transport.TestAuthority;
import dev.natsbroker.broker.transport.TunnelingProxy;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The names and addresses by which servers reach each other. Names that do not resolve here are left to a proxy. */
@Tag("full")
class DialedAddressesTest {
    @AutoClose
    private final LinkedServers servers = new LinkedServers();

    @AutoClose
    private final TestAuthority authority = new TestAuthority();

    @TempDir
    private Path folder;

    private String tls(String... hosts) {
        return authority.tlsBlock(folder, hosts);
    }

    private NatsBroker leafThrough(TunnelingProxy proxy, String url, String more) {
        return servers.start(
                "leaf",
                "leafnodes { remotes: [{ url: '%s', proxy { url: 'http://127.0.0.1:%d', timeout: '60s' }, %s }] }"
                        .formatted(url, proxy.port(), more));
    }

    @ParameterizedTest
    @CsvSource({"nats_1,nats_1", "NATS_1.Shop.,*.shop", "hub.1ns,hub.1ns", "HUB.test.,hub.test", "[::1],::1"})
    void shouldJoinAHubThatProvesItsName(String host, String certified) throws IOException {
        NatsBroker hub = servers.start("hub", "leafnodes { listen: '127.0.0.1:-1', " + tls(certified) + " }");
        try (TunnelingProxy proxy =
                new TunnelingProxy(requireNonNull(hub.leafNodeUri()).getPort())) {
            NatsBroker leaf = leafThrough(proxy, "tls://" + host, tls("leaf"));

            assertCrosses("up", leaf, hub);
            assertThat(proxy.requests()).containsExactly("CONNECT " + host + ":7422 HTTP/1.1");
        }
    }

    @ParameterizedTest
    @CsvSource({"nats_1,nats_2", "a_b.c.shop,*.shop", "hub.1ns,other.1ns", "hub.test.,other.test"})
    void shouldSendNoLoginToAHubWithAnotherName(String host, String certified) throws IOException {
        NatsBroker hub = servers.start("hub", "leafnodes { listen: '127.0.0.1:-1', " + tls(certified) + " }");
        try (TunnelingProxy proxy =
                new TunnelingProxy(requireNonNull(hub.leafNodeUri()).getPort())) {
            leafThrough(proxy, "tls://user:secret@" + host, tls("leaf"));

            servers.awaitLog("tls: failed to verify certificate");
            assertThat(linksOf(hub).leafNodes(false)).isEmpty();
        }
    }

    @Test
    void shouldJoinAWebSocketPortWithAllowedOrigins() throws IOException {
        NatsBroker hub = servers.start(
                "hub",
                "leafnodes { listen: '127.0.0.1:-1' }\nwebsocket { listen: '127.0.0.1:-1', " + tls("nats_1")
                        + ", allowed_origins: ['https://app.example.com'] }");
        try (TunnelingProxy proxy =
                new TunnelingProxy(requireNonNull(hub.webSocketUri()).getPort())) {
            assertCrosses("up", leafThrough(proxy, "WSS://nats_1/nats/", tls("leaf")), hub);
        }
    }

    /** The paths are those that nats-server 2.15.1 requests. */
    @ParameterizedTest
    @CsvSource({
        "hub:8080, /leafnode",
        "hub:8080/, /leafnode",
        "nats_1:8080/nats, /nats/leafnode",
        "hub.1ns:8080/nats/, /nats/leafnode",
        "[::1]:8080//a%20b/../c%3Fd%25//, /c%3Fd%25/leafnode"
    })
    void shouldRequestThePathOfLeafNodesWithoutAnOrigin(String address, String path) throws IOException {
        try (ServerSocket web = listen();
                TunnelingProxy proxy = new TunnelingProxy(web.getLocalPort())) {
            leafThrough(proxy, "ws://" + address, "");

            try (RawClient leaf = RawClient.of(web.accept())) {
                assertThat(leaf.readUntil(""))
                        .startsWith("GET " + path + " HTTP/1.1\n")
                        .containsIgnoringCase("\nHost: " + address.replaceAll("/.*", "") + "\n")
                        .doesNotContainIgnoringCase("origin");
            }
        }
    }

    private static ServerSocket listen() throws IOException {
        ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
        socket.setSoTimeout(Await.LIMIT_MILLIS);
        return socket;
    }

    /** The first URL is dialed first, and the name is never reached. */
    @ParameterizedTest
    @ValueSource(strings = {"localhost", "127.0.0.1"})
    void shouldLetAGatewayAtAnAddressProveAConfiguredNameOrThatAddress(String certified) {
        NatsBroker first = servers.start("GA", "gateway { name: GA, listen: '127.0.0.1:-1', " + tls(certified) + " }");

        NatsBroker second = servers.start(
                "GB",
                "gateway { name: GB, listen: '127.0.0.1:-1', %s, gateways: [{ name: GA, urls: ['%s', 'nats://localhost:%d'] }] }"
                        .formatted(
                                tls("127.0.0.1"),
                                first.gatewayUri(),
                                requireNonNull(first.gatewayUri()).getPort()));

        assertCrosses("there", second, first);
        assertThat(servers.log()).noneMatch(line -> line.contains("handshake error"));
    }

    private NatsBroker member(String name, String fields) {
        return servers.start(name, "cluster { name: C, pool_size: -1, " + fields + " }");
    }

    private static void awaitRoutes(NatsBroker server, int count) {
        Await.until(count + " routes", () -> linksOf(server).routes(false).size() == count);
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "127.0.0.1"})
    void shouldLetAGossipedServerProveAConfiguredNameOrItsAddress(String certified) {
        NatsBroker seed = member("A", "listen: '127.0.0.1:-1', " + tls("localhost"));
        String joining = "listen: '127.0.0.1:-1', routes: ['nats://localhost:%d'], %s"
                .formatted(requireNonNull(seed.clusterUri()).getPort(), tls(certified));
        NatsBroker second = member("B", joining);
        awaitRoutes(second, 1);

        member("C", joining);

        awaitRoutes(second, 2);
    }

    @Test
    void shouldFindANameWithAFinalDotInTheHostsFile() {
        NatsBroker seed = member("A", "listen: '127.0.0.1:-1', " + tls("localhost"));

        awaitRoutes(
                member(
                        "B",
                        "listen: '127.0.0.1:-1', routes: ['nats://LOCALHOST.:%d'], %s"
                                .formatted(requireNonNull(seed.clusterUri()).getPort(), tls("localhost"))),
                1);
    }

    /** As in nats-server, only the URL of a leaf node remote has a default port. */
    @Test
    void shouldSayThatARouteHasNoPort() {
        member("A", "listen: '127.0.0.1:-1', routes: ['nats://127.0.0.1']");

        servers.awaitLog("Error trying to connect to route");
        assertThat(servers.log()).anyMatch(line -> line.contains("address 127.0.0.1: missing port in address"));
    }

    /** A nats-server cannot dial an address without a port. */
    @ParameterizedTest
    @ValueSource(strings = {"nats_1", "[::1]"})
    void shouldAdvertiseARouteWithItsPort(String host) {
        int port = requireNonNull(member("A", "listen: '127.0.0.1:-1', advertise: '" + host + "'")
                        .clusterUri())
                .getPort();

        try (RawClient route = RawClient.dial(port)) {
            assertThat(route.readInfo().path("ip").asString()).isEqualTo("nats-route://" + host + ":" + port + "/");
        }
    }

    @Test
    void shouldWriteIpV6AddressesWithBrackets() throws IOException {
        assumeTrue(NetworkInterface.getByInetAddress(NetUtil.LOCALHOST6) != null, "this machine has no ::1");
        NatsBroker seed = member("A", "listen: '[::1]:-1'");
        try (RawClient observer = RawClient.of(
                new Socket(NetUtil.LOCALHOST6, requireNonNull(seed.clusterUri()).getPort()))) {
            observer.readInfo();
            observer.send("CONNECT {\"name\":\"X\",\"cluster\":\"C\"}\r\n")
                    .send(
                            "INFO {\"server_id\":\"X\",\"server_name\":\"X\",\"cluster\":\"C\",\"proto\":1,\"port\":1}\r\n");
            awaitRoutes(seed, 1);

            NatsBroker added = member("B", "listen: '[::1]:-1', routes: ['" + seed.clusterUri() + "']");

            String gossip = observer.readLine();
            while (!gossip.contains("nats-route://")) {
                gossip = observer.readLine();
            }
            assertThat(gossip)
                    .contains("nats-route://[::1]:"
                            + requireNonNull(added.clusterUri()).getPort() + "/");
            assertThat(servers.log()).anyMatch(line -> line.matches("\\[::1]:\\d+ - rid:.*"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"leafnodes { %s }", "cluster { name: C, %s }", "gateway { name: G, %s }"})
    void shouldNotBlameTheLoginWhenTheOtherServerGivesUp(String block) {
        NatsBroker server = servers.start("A", block.formatted("listen: '127.0.0.1:-1'"));
        int port = requireNonNull(
                        switch (block.charAt(0)) {
                            case 'l' -> server.leafNodeUri();
                            case 'c' -> server.clusterUri();
                            default -> server.gatewayUri();
                        })
                .getPort();

        try (RawClient other = RawClient.dial(port)) {
            other.send("-ERR 'Stale Leaf Node Connection - Closing'\r\n").readUntilClosed();
        }

        servers.awaitLog("connection closed: ");
        assertThat(servers.log())
                .anyMatch(line -> line.contains("gave up the handshake before it logged in"))
                .noneMatch(line -> line.contains("Authentication") || line.contains("Authorization"));
    }

    @Test
    void shouldSayThatADialedGatewayHasNotAnswered() throws IOException {
        try (ServerSocket silent = listen()) {
            servers.start(
                    "G",
                    "gateway { name: G, listen: '127.0.0.1:-1', gateways: [{ name: H, url: '127.0.0.1:%d' }] }"
                            .formatted(silent.getLocalPort()));
            servers.awaitLog("Gateway connection created");

            Await.until("the timeout", () -> {
                servers.advance(Duration.ofSeconds(1));
                return servers.log().stream().anyMatch(line -> line.contains("Authentication Timeout"));
            });

            servers.awaitLog("the other server has not answered in time");
        }
    }
}
