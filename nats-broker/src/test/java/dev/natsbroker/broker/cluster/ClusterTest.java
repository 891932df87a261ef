package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.cluster.route.RouteFigures;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.runtime.Await;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Three servers of ours that know one of them at the start, seen by their clients. */
class ClusterTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.start(3);

    @Test
    void shouldDeliverToClientsOfAllServers() {
        try (RawClient first = cluster.connect(0);
                RawClient second = cluster.connect(1);
                RawClient third = cluster.connect(2)) {
            second.send("SUB foo.* 1\r\n").expectSilenceUntilPong();
            third.send("SUB foo.> 2\r\n").expectSilenceUntilPong();
            cluster.awaitInterest(0, 2);

            first.send("PUB foo.a reply 2\r\nhi\r\n").expectSilenceUntilPong();

            second.expect("MSG foo.a 1 reply 2\r\nhi\r\n");
            third.expect("MSG foo.a 2 reply 2\r\nhi\r\n");
        }
    }

    @Test
    void shouldGiveEachMessageToOneMemberOfAQueueGroup() {
        int messages = 300;
        try (RawClient first = cluster.connect(0);
                RawClient second = cluster.connect(1);
                RawClient third = cluster.connect(2)) {
            first.send("SUB work group 1\r\n").expectSilenceUntilPong();
            second.send("SUB work group 2\r\nSUB work group 2b\r\n").expectSilenceUntilPong();
            // The group counts as one subscription from its first member on. This one is announced after its second.
            second.send("SUB later 2c\r\n").expectSilenceUntilPong();
            cluster.awaitInterest(2, 3);

            third.send("SUB all 3\r\n" + "PUB work 0\r\n\r\n".repeat(messages)).expectSilenceUntilPong();
            third.send("PUB done.first 0\r\n\r\n").expectSilenceUntilPong();

            Await.until("all messages have arrived", () -> delivered(0) + delivered(1) == messages);
            assertThat(delivered(0)).as("one member of three").isBetween(messages / 6L, messages / 2L);
        }
    }

    private long delivered(int server) {
        return cluster.get(server).view().clients().open().stream()
                .mapToLong(client -> client.snapshot(false).traffic().outMessages())
                .sum();
    }

    @Test
    void shouldAnswerRequestsOfOtherServers() {
        try (RawClient service = cluster.connect(0);
                RawClient caller = cluster.connect(1)) {
            service.send("SUB help 1\r\n").expectSilenceUntilPong();
            cluster.awaitInterest(1, 1);

            caller.send("SUB inbox.* 9\r\nPUB help inbox.1 1\r\n?\r\n");
            service.expect("MSG help 1 inbox.1 1\r\n?\r\n").send("PUB inbox.1 2\r\nok\r\n");

            caller.expect("MSG inbox.1 9 2\r\nok\r\n");
        }
    }

    @Test
    void shouldTellClientsOfAllServersAndWhenOneGoes() {
        List<String> all = IntStream.range(0, 3)
                .mapToObj(i -> "127.0.0.1:" + cluster.get(i).port())
                .toList();
        try (RawClient client = RawClient.dial(cluster.get(0).port()).answeringPings()) {
            JsonNode info = client.readInfo();
            assertThat(info.path("cluster").asString()).isEqualTo("C1");
            assertThat(urls(info)).containsExactlyInAnyOrderElementsOf(all);
            assertThat(urls(info).get(0)).isEqualTo(all.get(0));
            client.sendConnect("\"protocol\":1").send("PING\r\n").expect("PONG\r\n");
            client.readInfo();

            cluster.get(2).stop();

            assertThat(urls(client.readInfo())).containsExactlyInAnyOrder(all.get(0), all.get(1));
        }
    }

    @Test
    void shouldSendClientsOfALameDuckElsewhere() {
        try (RawClient own = cluster.connectWithNews(2);
                RawClient other = cluster.connectWithNews(0)) {
            cluster.get(2).enterLameDuckMode();

            JsonNode info = own.readInfo();
            assertThat(info.path("ldm").asBoolean()).isTrue();
            assertThat(urls(info))
                    .hasSize(2)
                    .doesNotContain("127.0.0.1:" + cluster.get(2).port());
            assertThat(urls(other.readInfo()))
                    .hasSize(2)
                    .doesNotContain("127.0.0.1:" + cluster.get(2).port());
        }
    }

    private static List<String> urls(JsonNode info) {
        return info.path("connect_urls").valueStream().map(JsonNode::asString).toList();
    }

    @Test
    void shouldKeepOneConnectionForEachPartOfThePool() {
        for (int i = 0; i < 3; i++) {
            NatsBroker server = cluster.get(i);
            List<RouteFigures> routes = TestCluster.routes(server);

            assertThat(routes).hasSize(8);
            assertThat(routes.stream().filter(route -> "$SYS".equals(route.account())))
                    .hasSize(2);
            assertThat(routes.stream()
                            .map(route -> route.connection().serverName())
                            .distinct())
                    .hasSize(2)
                    .doesNotContain(server.view().serverName());
        }
    }

    @Test
    void shouldTakeBackAServerThatComesAgain() {
        cluster.get(2).stop();
        cluster.awaitConnected();

        cluster.add("");
        cluster.awaitConnected();

        try (RawClient old = cluster.connect(1);
                RawClient fresh = cluster.connect(3)) {
            old.send("SUB foo 1\r\n").expectSilenceUntilPong();
            cluster.awaitInterest(3, 1);
            fresh.send("PUB foo 2\r\nhi\r\n");
            old.expect("MSG foo 1 2\r\nhi\r\n");
        }
    }
}
