package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.conformance.LoopTurns;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.runtime.Await;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/** What operators' tools learn of servers that routes, gateways or leaf node connections join: the same as from nats-server 2.15.1. */
class OperatorsViewTest {
    private static final String ACCOUNTS = """
            accounts {
              A { users: [{user: a, password: p}] }
              SYS { users: [{user: s, password: p}] }
            }
            system_account: SYS
            ping_max: 1000
            """;
    private static final String ANY_PORT = "listen: \"127.0.0.1:-1\"";
    private static final JsonMapper JSON = new JsonMapper();

    @AutoClose
    private final LinkedServers servers = new LinkedServers();

    private NatsBroker hub() {
        return servers.start("H", ACCOUNTS + "leafnodes { " + ANY_PORT + " }");
    }

    private NatsBroker leafOf(NatsBroker hub) {
        String remote = "{url: \"nats://%s:p@127.0.0.1:"
                + Objects.requireNonNull(hub.leafNodeUri()).getPort() + "\", account: %s}";
        return servers.start(
                "L",
                ACCOUNTS + "leafnodes { remotes: [" + remote.formatted("s", "SYS") + "," + remote.formatted("a", "A")
                        + "] }");
    }

    private List<NatsBroker> cluster() {
        String conf = ACCOUNTS + "cluster { name: east, " + ANY_PORT + ", routes: [%s] }";
        NatsBroker first = servers.start("E1", conf.formatted(""));
        return List.of(first, servers.start("E2", conf.formatted("\"" + first.clusterUri() + "\"")));
    }

    private List<NatsBroker> superCluster() {
        NatsBroker first = servers.start("E", ACCOUNTS + "gateway { name: east, " + ANY_PORT + " }");
        int port = Objects.requireNonNull(LinkedServers.linksOf(first).gatewayAddress())
                .getPort();
        String remote = "gateways: [{name: east, url: \"nats://127.0.0.1:" + port + "\"}]";
        return List.of(
                first, servers.start("W", ACCOUNTS + "gateway { name: west, " + ANY_PORT + ", " + remote + " }"));
    }

    private List<NatsBroker> pair(String kind) {
        if (kind.equals("leafs")) {
            NatsBroker hub = hub();
            return List.of(hub, leafOf(hub));
        }
        return kind.equals("routes") ? cluster() : superCluster();
    }

    private static RawClient connect(NatsBroker server, String user) {
        return LinkedServers.connect(server, "\"user\":\"" + user + "\",\"pass\":\"p\"");
    }

    private static JsonNode ask(NatsBroker server, String page, String options) {
        return request(server, "SERVER." + server.serverId() + '.' + page, options);
    }

    private static JsonNode request(NatsBroker server, String request, String options) {
        try (RawClient operator = connect(server, "s")) {
            String body = options.replace('\'', '"');
            operator.send("SUB in 1\r\nPUB $SYS.REQ." + request + " in " + body.length() + "\r\n" + body + "\r\n");
            assertThat(operator.readLine()).startsWith("MSG in 1 ");
            return JSON.readTree(operator.readLine());
        }
    }

    private static JsonNode figures(NatsBroker server) {
        return ask(server, "STATSZ", "").path("statsz");
    }

    private void awaitActiveServers(NatsBroker server, int count) {
        Await.until(count + " active servers", () -> {
            servers.advance(Duration.ofMillis(50));
            return figures(server).path("active_servers").asInt() == count;
        });
    }

    /** Sends one message of five bytes in the account A. */
    private static void cross(NatsBroker from, NatsBroker to) {
        try (RawClient publisher = connect(from, "a");
                RawClient subscriber = connect(to, "a")) {
            subscriber.send("SUB foo 1\r\n").expectSilenceUntilPong();
            awaitFoo(from);
            publisher.send("PUB foo 5\r\nhello\r\n").expectSilenceUntilPong();
            subscriber.expect("MSG foo 1 5\r\nhello\r\n");
        }
    }

    private static void awaitFoo(NatsBroker server) {
        Await.until(
                "interest in foo",
                () -> LinkedServers.interestAt(server).contains("foo")
                        || TestCluster.routes(server).stream()
                                .flatMap(route -> route.connection().subscriptions().stream())
                                .anyMatch(subscription -> subscription.subject().equals("foo")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"routes", "gateways", "leafs"})
    void shouldCountServersThatComeAndGo(String kind) {
        List<NatsBroker> pair = pair(kind);
        awaitActiveServers(pair.get(0), 2);
        awaitActiveServers(pair.get(1), 2);

        pair.get(1).stop();

        awaitActiveServers(pair.get(0), 1);
    }

    @Test
    void shouldForgetAServerThatFallsSilent() {
        // given
        NatsBroker hub = hub();
        try (RawClient other = connect(hub, "s")) {
            other.send("PUB $SYS.SERVER.KILLED.STATSZ 2\r\n{}\r\n").expectSilenceUntilPong();
        }
        awaitActiveServers(hub, 2);
        LoopTurns.await(hub);

        // when
        servers.advance(Duration.ofSeconds(50));

        // then
        awaitActiveServers(hub, 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"routes", "gateways", "leafs"})
    void shouldCountTheTrafficOfAnAccountWithOtherServers(String kind) {
        List<NatsBroker> pair = pair(kind);

        cross(pair.get(0), pair.get(1));

        String one = "{\"msgs\":1,\"bytes\":5}";
        JsonNode sender = account(pair.get(0));
        assertThat(sender.path("sent").path(kind)).hasToString(one);
        assertThat(sender.path("sent").path("msgs").asInt()).isOne();
        assertThat(sender.path("received").path("msgs").asInt()).isOne();
        assertThat(account(pair.get(1)).path("received").path(kind)).hasToString(one);
    }

    private static JsonNode account(NatsBroker server) {
        LoopTurns.await(server);
        return request(
                        server,
                        "ACCOUNT.A.STATZ",
                        "{'include_unused':true,'server_name':'" + server.view().serverName() + "'}")
                .at("/data/account_statz/0");
    }

    @Test
    void shouldListRoutesAmongTheFiguresOfAServer() {
        List<NatsBroker> pair = cluster();
        cross(pair.get(0), pair.get(1));

        JsonNode figures = figures(pair.get(1));

        assertThat(figures.path("routes").findValuesAsString("name")).containsOnly("E1");
        assertThat(figures.path("routes").valueStream())
                .anyMatch(route -> route.at("/received/bytes").asInt() >= 5);
        assertThat(figures.at("/received_from_clients/msgs").asInt())
                .isLessThan(figures.at("/received/msgs").asInt());
    }

    @Test
    void shouldShowWhatOtherServersListenTo() {
        List<NatsBroker> pair = cluster();
        try (RawClient subscriber = connect(pair.get(1), "a")) {
            subscriber.send("SUB foo q 1\r\n");
            awaitFoo(pair.get(0));

            assertThat(ask(pair.get(0), "ROUTEZ", "{'subscriptions_detail':true}")
                            .findValuesAsString("qgroup"))
                    .containsExactly("q");
        }
    }

    @Test
    void shouldShowGatewaysWithTheirAccounts() {
        // given
        List<NatsBroker> pair = superCluster();
        NatsBroker west = pair.get(1);
        cross(pair.get(0), west);
        try (RawClient subscriber = connect(pair.get(0), "a")) {
            subscriber.send("SUB foo q 1\r\n");
            awaitFoo(west);

            // when
            JsonNode gatewayz = ask(west, "GATEWAYZ", "{'account_name':'A','subscriptions':true,'cluster':'west'}");

            // then
            assertThat(gatewayz.at("/server/cluster").asString()).isEqualTo("west");
            JsonNode accounts = gatewayz.at("/data/outbound_gateways/east/accounts");
            assertThat(accounts.findValuesAsString("name")).containsExactly("A");
            assertThat(accounts.at("/0/num_queue_subs").asInt()).isOne();
            assertThat(accounts.at("/0/subscriptions_list").toString()).contains("\"foo\"");
            JsonNode gateway = figures(west).at("/gateways/0");
            assertThat(gateway.path("name").asString()).isEqualTo("east");
            assertThat(gateway.path("inbound_connections").asInt()).isOne();
            assertThat(gateway.at("/received/msgs").asInt()).isPositive();
        }
    }

    @Test
    void shouldListALeafNodeAmongTheConnectionsAndKickIt() {
        // given
        NatsBroker hub = hub();
        NatsBroker leaf = leafOf(hub);
        cross(hub, leaf);
        assertThat(ask(leaf, "STATSZ", "").at("/server/cluster").asString()).isEqualTo("L");
        JsonNode open = leafNodeIn(hub, "{'acc':'A','auth':true}");
        assertThat(open.path("name").asString()).isEqualTo("L");
        assertThat(open.path("authorized_user").asString()).isEqualTo("a");
        assertThat(open.path("out_bytes").asInt()).isEqualTo(5);
        assertThat(open.has("type")).isFalse();

        // when
        assertThat(ask(hub, "KICK", "{'cid':" + open.path("cid") + "}").has("error"))
                .isFalse();

        // then
        Await.until(
                "the closed connection",
                () -> leafNodeIn(hub, "{'acc':'A','state':1}")
                        .path("reason")
                        .asString("")
                        .equals("Kicked"));
    }

    @Test
    void shouldTellOnALeafNodeOfItsConnectionToTheHub() {
        NatsBroker hub = hub();
        String remote = "{url: \"nats://a:p@127.0.0.1:"
                + Objects.requireNonNull(hub.leafNodeUri()).getPort() + "\", account: A}";
        NatsBroker leaf = servers.start("L", ACCOUNTS + "leafnodes { remotes: [" + remote + "] }");
        Await.until("the connection", () -> leafNodeIn(leaf, "{'acc':'A'}").has("cid"));

        try (RawClient operator = connect(leaf, "s")) {
            operator.send("SUB $SYS.ACCOUNT.A.DISCONNECT 1\r\n").expectSilenceUntilPong();
            ask(leaf, "KICK", "{'cid':" + leafNodeIn(leaf, "{'acc':'A'}").path("cid") + "}");

            assertThat(operator.readLine()).startsWith("MSG $SYS.ACCOUNT.A.DISCONNECT ");
            JsonNode event = JSON.readTree(operator.readLine());
            assertThat(event.at("/client/kind").asString()).isEqualTo("Leafnode");
            assertThat(event.path("reason").asString()).isEqualTo("Kicked");
        }
    }

    private static JsonNode leafNodeIn(NatsBroker server, String options) {
        return ask(server, "CONNZ", options)
                .at("/data/connections")
                .valueStream()
                .filter(connection -> connection.path("kind").asString().equals("Leafnode"))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    @Test
    void shouldNameItsOwnAddressWhenTheLastOtherServerHasLeft() {
        List<NatsBroker> pair = cluster();
        Await.until("both addresses", () -> addresses(pair.get(0)).size() == 2);

        pair.get(1).stop();

        Await.until("one address", () -> addresses(pair.get(0)).size() == 1);
    }

    private static JsonNode addresses(NatsBroker server) {
        try (RawClient client = RawClient.dial(server.port())) {
            return client.readInfo().path("connect_urls");
        }
    }
}
