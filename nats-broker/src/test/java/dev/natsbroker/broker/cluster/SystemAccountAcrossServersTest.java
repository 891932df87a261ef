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
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What the system account tells only where there are several servers. */
class SystemAccountAcrossServersTest {
    private static final String ACCOUNTS = """
            accounts {
              A { users: [{user: a, password: p}], imports: [{service: {account: SYS, subject: "$SYS.DEBUG.SUBSCRIBERS"}, to: count}] }
              SYS { users: [{user: s, password: p}], exports: [{service: "$SYS.DEBUG.SUBSCRIBERS"}] }
            }
            system_account: SYS
            leafnodes { listen: "127.0.0.1:-1" }
            """;

    @AutoClose
    private final LinkedServers servers = new LinkedServers();

    @Test
    void shouldTellOfALeafNodeInASuperCluster() {
        NatsBroker hub = servers.start("H", ACCOUNTS + "gateway { name: G, listen: \"127.0.0.1:-1\" }");
        try (RawClient operator = connect(hub, "s")) {
            operator.send("SUB $SYS.ACCOUNT.*.LEAFNODE.CONNECT 1\r\n").expectSilenceUntilPong();

            int port = Objects.requireNonNull(hub.leafNodeUri()).getPort();
            servers.start("L", "leafnodes { remotes: [{url: \"nats://a:p@127.0.0.1:" + port + "\"}] }");

            assertThat(operator.readLine()).startsWith("MSG $SYS.ACCOUNT.A.LEAFNODE.CONNECT 1 ");
            JsonNode event = new JsonMapper().readTree(operator.readLine());
            assertThat(event.propertyNames()).containsExactly("server", "acc");
            assertThat(event.path("server").path("name").asString()).isEqualTo("H");
            assertThat(event.path("acc").asString()).isEqualTo("A");
        }
    }

    @Test
    void shouldCountSubscribersAtOnceWhileNoOtherServerIsThere() {
        try (RawClient client = connect(servers.start("S", ACCOUNTS), "a")) {
            client.send("SUB foo 1\r\nSUB in 2\r\nPUB count in 3\r\nfoo\r\n").expect("MSG in 2 1\r\n1\r\n");
        }
    }

    @Test
    void shouldCountTheSubscribersOfAllServers() {
        String cluster = "cluster { name: C, listen: \"127.0.0.1:-1\", routes: [%s] }";
        NatsBroker first = servers.start("S1", ACCOUNTS + cluster.formatted(""));
        NatsBroker second = servers.start("S2", ACCOUNTS + cluster.formatted("\"" + first.clusterUri() + "\""));
        try (RawClient here = connect(first, "a");
                RawClient there = connect(second, "a");
                RawClient operator = connect(first, "s")) {
            // given
            here.send("SUB foo q 1\r\nSUB in 2\r\n").expectSilenceUntilPong();
            there.send("SUB foo q 1\r\nSUB foo q 2\r\nSUB foo 3\r\n").expectSilenceUntilPong();
            awaitInterest(first, "$SYS.REQ.ACCOUNT.NSUBS");
            awaitInterest(second, "$SYS._INBOX." + first.view().serverId() + ".subscribers.*");
            operator.send("SUB $SYS._INBOX.*.subscribers.* 1\r\n").expectSilenceUntilPong();

            // when
            here.send("PUB count in 5\r\nfoo q\r\n");
            assertThat(payload(operator)).as("the answer of the other server").isEqualTo("2");
            LoopTurns.await(first);
            servers.advance(Duration.ofMillis(500));

            // then
            assertThat(payload(here)).isEqualTo("3");
        }
    }

    private static void awaitInterest(NatsBroker server, String subject) {
        Await.until(
                "interest in " + subject,
                () -> TestCluster.routes(server).stream()
                        .flatMap(route -> route.connection().subscriptions().stream())
                        .anyMatch(subscription -> subscription.subject().equals(subject)));
    }

    private static RawClient connect(NatsBroker server, String user) {
        return LinkedServers.connect(server, "\"user\":\"" + user + "\",\"pass\":\"p\"");
    }

    private static String payload(RawClient client) {
        assertThat(client.readLine()).startsWith("MSG ");
        return client.readLine();
    }
}
