package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.conformance.LoopTurns;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.runtime.Await;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** An account's limit of leaf nodes holds for all servers together. */
class LeafLimitTest {
    private static final String REJECTION = "-ERR 'maximum account active leafnode connections exceeded'";
    private static final String CONF = """
            leafnodes { listen: "127.0.0.1:-1" }
            accounts {
              A { users: [{ user: a, password: p }], limits { max_leafnodes: 1 } }
              B { users: [{ user: b, password: p }] }
              S { users: [{ user: s, password: p }] }
            }
            system_account: S
            """;

    @AutoClose
    private final LinkedServers servers = new LinkedServers();

    private static RawClient knock(NatsBroker server, String name, String user) {
        return RawClient.open(Objects.requireNonNull(server.leafNodeUri()).getPort())
                .answeringPings()
                .send("CONNECT {\"name\":\"%s\",\"user\":\"%s\",\"pass\":\"p\"}\r\n".formatted(name, user));
    }

    private static boolean admits(NatsBroker server, String user) {
        try (RawClient leaf = knock(server, "M", user)) {
            return leaf.readLine().startsWith("INFO");
        }
    }

    private static int elsewhere(NatsBroker server) {
        return Objects.requireNonNull(server.view().accounts().find("A"))
                .leafNodes()
                .elsewhere(server.view().clients().clock().nanoTime());
    }

    @Test
    void shouldRejectOneMoreUntilAnotherHasLeft() {
        NatsBroker hub = servers.start("H", CONF);
        try (RawClient first = knock(hub, "L", "a")) {
            first.readInfo();
            try (RawClient second = knock(hub, "M", "a")) {
                assertThat(second.readUntilClosed()).isEqualTo(REJECTION + "\r\n");
            }
            assertThat(admits(hub, "b")).isTrue();
        }

        Await.until("room for a leaf node", () -> admits(hub, "a"));
    }

    @Test
    void shouldCountTheLeafNodesOfOtherServers() {
        try (TestCluster cluster = TestCluster.startWith(2, "", CONF)) {
            awaitListener(cluster.get(0));
            try (RawClient first = knock(cluster.get(0), "L", "a")) {
                first.readInfo();
                Await.until("news of the leaf node", () -> elsewhere(cluster.get(1)) == 1);

                assertThat(admits(cluster.get(1), "a")).isFalse();
            }

            Await.until("room for a leaf node", () -> admits(cluster.get(1), "a"));
        }
    }

    /** A server reports only once it knows that another one listens. */
    private static void awaitListener(NatsBroker server) {
        Await.until(
                "interest in the reports",
                () -> LinkedServers.linksOf(server).routes(true).stream()
                        .flatMap(route -> route.connection().subscriptions().stream())
                        .anyMatch(subscription -> subscription.subject().endsWith(".CONNS")
                                && subscription.subject().startsWith("$SYS.SERVER.")));
    }

    @Test
    void shouldForgetTheLeafNodesOfAServerThatHasShutDown() {
        NatsBroker hub = servers.start("H", CONF + "cluster { name: C, listen: \"127.0.0.1:-1\" }");
        String report = "{\"server\":{\"id\":\"NOTHER\"},\"acc\":\"A\",\"conns\":0,\"leafnodes\":1}";
        String farewell = "{\"name\":\"other\",\"id\":\"NOTHER\"}";
        try (RawClient other = LinkedServers.connect(hub, "\"user\":\"s\",\"pass\":\"p\"")) {
            other.send("PUB $SYS.SERVER.ACCOUNT.A.CONNS " + report.length() + "\r\n" + report + "\r\n");
            Await.until("news of the leaf node", () -> elsewhere(hub) == 1);

            other.send("PUB $SYS.SERVER.NOTHER.SHUTDOWN " + farewell.length() + "\r\n" + farewell + "\r\n");

            Await.until("the leaf node to be forgotten", () -> elsewhere(hub) == 0);
        }
    }

    @Test
    void shouldForgetTheLeafNodesOfAServerThatHasFallenSilent() {
        NatsBroker hub = servers.start("H", CONF + "cluster { name: C, listen: \"127.0.0.1:-1\" }");
        String report = "{\"server\":{\"id\":\"NOTHER\"},\"acc\":\"A\",\"conns\":0,\"leafnodes\":1}";
        try (RawClient other = LinkedServers.connect(hub, "\"user\":\"s\",\"pass\":\"p\"")) {
            other.send("PUB $SYS.SERVER.ACCOUNT.A.CONNS " + report.length() + "\r\n" + report + "\r\n");
            Await.until("news of the leaf node", () -> elsewhere(hub) == 1);
        }
        assertThat(admits(hub, "a")).isFalse();

        LoopTurns.await(hub);
        servers.advance(Duration.ofSeconds(71));

        assertThat(admits(hub, "a")).isTrue();
    }
}
