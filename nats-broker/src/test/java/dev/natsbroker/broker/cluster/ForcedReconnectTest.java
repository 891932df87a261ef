package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.ConnectionListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The official Java client, told to leave its server in a cluster of three. */
class ForcedReconnectTest {
    private static final int SERVERS = 3;

    @AutoClose
    private final TestCluster cluster = TestCluster.start(SERVERS);

    private final Semaphore resubscribed = new Semaphore(0);

    @Test
    void shouldTakeItsSubscriptionToEachServerThatItHasHeardOf() throws Exception {
        Connection client = Nats.connect(options());
        try {
            Subscription subscription = client.subscribe("foo");
            Await.until("news of all servers", () -> client.getServers().size() == SERVERS);
            Set<String> visited = new HashSet<>();

            for (int round = 0; round < SERVERS; round++) {
                client.forceReconnect();
                Await.until("the new connection", resubscribed::tryAcquire);
                client.flush(Await.LIMIT);

                String home = client.getServerInfo().getServerId();
                visited.add(home);
                for (int server = 0; server < SERVERS; server++) {
                    awaitInterestOnlyOf(home, cluster.get(server));
                    assertReceives(subscription, server, "from." + server + "." + round);
                }
            }

            assertThat(visited).hasSize(SERVERS);
        } finally {
            client.close();
        }
    }

    private Options options() {
        return Options.builder()
                .server(cluster.get(0).clientUri().toString())
                .noRandomize()
                .connectionTimeout(Await.LIMIT)
                .connectionListener((connection, event) -> {
                    if (event == ConnectionListener.Events.RESUBSCRIBED) {
                        resubscribed.release();
                    }
                })
                .build();
    }

    private static void awaitInterestOnlyOf(String home, NatsBroker server) {
        List<String> expected = server.serverId().equals(home) ? List.of() : List.of(home);
        Await.until(
                "the moved interest at " + server.view().serverName(),
                () -> TestCluster.routes(server).stream()
                        .map(route -> route.connection())
                        .filter(route -> route.subscriptions().stream()
                                .anyMatch(each -> each.subject().equals("foo")))
                        .map(PeerFigures::serverId)
                        .toList()
                        .equals(expected));
    }

    private void assertReceives(Subscription subscription, int server, String reply) throws InterruptedException {
        try (RawClient publisher = cluster.connect(server)) {
            publisher.send("PUB foo " + reply + " 0\r\n\r\n").expectSilenceUntilPong();
            assertThat(subscription.nextMessage(Await.LIMIT))
                    .extracting(Message::getReplyTo)
                    .isEqualTo(reply);
        }
    }
}
