package dev.natsbroker.broker.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.runtime.Await;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Accounts whose clients are connected to several servers. */
class ClusterAccountsTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.startWith(2, "accounts: [A]", """
            accounts {
              A { users: [{user: a, password: a}], imports: [{service: {account: B, subject: svc}, to: ask}, {stream: {account: B, subject: news.>}, prefix: b}] }
              B { users: [{user: b, password: b}], exports: [{service: svc, latency: lat}, {stream: news.>}], limits { max_connections: 2 } }
              SYS { users: [{user: s, password: s}] }
            }
            system_account: SYS
            """);

    @Test
    void shouldBringRequestsToAServiceOfAnotherAccountOnAnotherServer() {
        try (RawClient service = cluster.connect(0, "b");
                RawClient caller = cluster.connect(1, "a")) {
            service.send("SUB svc 1\r\n").expectSilenceUntilPong();
            cluster.awaitInterest(1, 1);

            caller.send("SUB inbox 9\r\nPUB ask inbox 1\r\n?\r\n").expectSilenceUntilPong();
            String[] request = service.readLine().split(" ");
            assertThat(request).startsWith("HMSG", "svc", "1");
            service.receive(Integer.parseInt(request[5]) + 2);
            service.send("PUB " + request[3] + " 2\r\nok\r\n");

            caller.expect("MSG inbox 9 2\r\nok\r\n");
        }
    }

    @Test
    void shouldMeasureAServiceOnAnotherServer() {
        try (RawClient service = cluster.connect(0, "b");
                RawClient caller = cluster.connect(1, "a")) {
            service.send("SUB svc 1\r\nSUB lat 2\r\n").expectSilenceUntilPong();
            cluster.awaitInterest(1, 2);

            caller.send("SUB inbox 9\r\nPUB ask inbox 1\r\n?\r\n");
            String[] request = service.readLine().split(" ", -1);
            service.receive(Integer.parseInt(request[5]) + 2);
            service.send("PUB " + request[3] + " 2\r\nok\r\n");

            JsonNode metric = new JsonMapper().readTree(answer(service));
            assertThat(metric.path("status").asInt()).isEqualTo(200);
            assertThat(metric.path("requestor").path("acc").asString()).isEqualTo("A");
            assertThat(metric.path("service").asLong())
                    .isBetween(0L, metric.path("total").asLong());
        }
    }

    @Test
    void shouldDeliverStreamsOfAnotherAccountOnce() {
        try (RawClient publisher = cluster.connect(0, "b");
                RawClient subscriber = cluster.connect(1, "a")) {
            subscriber.send("SUB b.news.> 1\r\n").expectSilenceUntilPong();
            cluster.awaitInterest(0, 2);

            publisher.send("PUB news.x 3\r\nhey\r\nPUB news.y 3\r\nyou\r\n").expectSilenceUntilPong();

            subscriber
                    .expect("MSG b.news.x 1 3\r\nhey\r\nMSG b.news.y 1 3\r\nyou\r\n")
                    .expectSilenceUntilPong();
        }
    }

    @Test
    void shouldCountTheClientsOfAnAccountOnAllServers() {
        try (RawClient first = cluster.connect(0, "b");
                RawClient second = cluster.connect(0, "b")) {
            first.expectSilenceUntilPong();
            second.expectSilenceUntilPong();
            Account there =
                    Objects.requireNonNull(cluster.get(1).view().accounts().find("B"));
            Await.until("news of both clients", () -> there.elsewhere().total() == 2);

            try (RawClient third = cluster.connect(1, "b")) {
                assertThat(third.readUntilClosed()).isEqualTo("-ERR 'maximum account active connections exceeded'\r\n");
            }
        }
    }

    @Test
    void shouldAnswerAsTheWholeCluster() {
        try (RawClient operator = cluster.connect(1, "s")) {
            operator.send("SUB inbox 1\r\nPUB $SYS.REQ.SERVER.PING.IDZ inbox 0\r\n\r\n");

            assertThat(IntStream.range(0, 2).mapToObj(i -> answer(operator)))
                    .anyMatch(answer -> answer.contains("\"S1\""))
                    .anyMatch(answer -> answer.contains("\"S2\""));
        }
    }

    private static String answer(RawClient operator) {
        String line = operator.readLine();
        int length = Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1));
        return new String(operator.receive(length + 2), UTF_8);
    }
}
