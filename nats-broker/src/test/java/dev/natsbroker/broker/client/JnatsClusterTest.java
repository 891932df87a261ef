package dev.natsbroker.broker.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.cluster.route.RouteFigures;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.subject.Matches;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Options;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The client in a cluster of three servers, of which it is given only the first. */
@SuppressWarnings("try") // Connection.close() declares InterruptedException
@Tag("full")
class JnatsClusterTest {
    private final List<NatsBroker> servers = new ArrayList<>();

    @BeforeEach
    void startServers() {
        for (int i = 0; i < 3; i++) {
            String routes = i == 0 ? "" : "routes: [\"" + servers.get(0).clusterUri() + "\"]";
            servers.add(Brokers.start(
                    "cluster { name: C1, listen: \"127.0.0.1:-1\"\n" + routes + " }",
                    "lame_duck_grace_period: \"1ms\""));
        }
        // The others learn of each other from the first one, which the tests end.
        for (NatsBroker server : servers) {
            int each = server.options().cluster().poolSize() + 1;
            Await.until("all routes", () -> routes(server).size() == 2 * each);
        }
    }

    private static List<RouteFigures> routes(NatsBroker server) {
        return Objects.requireNonNull(server.view().servers()).routes(false);
    }

    @AfterEach
    void stopServers() {
        servers.forEach(NatsBroker::stop);
    }

    private Connection connect(int server) {
        Options options = Brokers.options(servers.get(server))
                .reconnectWait(Duration.ofMillis(20))
                .reconnectJitter(Duration.ofMillis(1))
                .maxReconnects(-1)
                .build();
        Connection connection = Brokers.connect(options);
        Await.until("discovery of all servers", () -> connection.getServers().size() == 3);
        return connection;
    }

    @Test
    void shouldMoveToAnotherServerWhenItsOwnEnds() throws Exception {
        try (Connection connection = connect(0)) {
            io.nats.client.Subscription subscription = connection.subscribe("news");
            connection.flush(Await.LIMIT);

            servers.get(0).stop();

            expectNewsElsewhere(connection, subscription);
        }
    }

    @Test
    void shouldMoveToAnotherServerWhenItsOwnIsALameDuck() throws Exception {
        try (Connection connection = connect(0)) {
            io.nats.client.Subscription subscription = connection.subscribe("news");
            connection.flush(Await.LIMIT);

            servers.get(0).enterLameDuckMode();

            expectNewsElsewhere(connection, subscription);
        }
    }

    private void expectNewsElsewhere(Connection connection, io.nats.client.Subscription subscription) throws Exception {
        Await.until(
                "the client is elsewhere",
                () -> List.of(servers.get(1).serverId(), servers.get(2).serverId())
                        .contains(connection.getServerInfo().getServerId()));
        // Until its routes have ended, the interest of the first server would pass for the new one.
        String gone = servers.get(0).serverId();
        for (NatsBroker server : servers.subList(1, 3)) {
            Await.until(
                    "the end of the routes to the first server",
                    () -> routes(server).stream()
                            .noneMatch(route -> route.connection().serverId().equals(gone)));
        }
        awaitListeners("news", 1, 1, 2);
        for (int i = 1; i < 3; i++) {
            try (Connection publisher = Brokers.connect(servers.get(i))) {
                publisher.publish("news", "hi".getBytes(UTF_8));
                Message message = subscription.nextMessage(Await.LIMIT);
                assertThat(message).as("news from server " + i).isNotNull();
            }
        }
    }

    @Test
    void shouldShareWorkAmongTheMembersAtAllServers() throws Exception {
        int messages = 300;
        AtomicInteger[] shares = {new AtomicInteger(), new AtomicInteger(), new AtomicInteger()};
        try (Connection first = connect(0);
                Connection second = connect(1);
                Connection third = connect(2)) {
            List<Connection> members = List.of(first, second, third);
            for (int i = 0; i < 3; i++) {
                AtomicInteger share = shares[i];
                members.get(i)
                        .createDispatcher(message -> share.incrementAndGet())
                        .subscribe("work", "group");
                members.get(i).flush(Await.LIMIT);
            }
            awaitListeners("work", 3, 0, 1, 2);

            for (int i = 0; i < messages; i++) {
                members.get(i % 3).publish("work", new byte[0]);
            }

            Await.until("all work is done", () -> shares[0].get() + shares[1].get() + shares[2].get() == messages);
            assertThat(shares).allSatisfy(share -> assertThat(share.get()).isBetween(50, 150));
        }
    }

    /** Waits until each of these servers knows of {@code count} servers with listeners, itself included. */
    private void awaitListeners(String subject, int count, int... known) {
        for (int server : known) {
            Await.until("listeners to " + subject, () -> listeners(servers.get(server), subject) == count);
        }
    }

    private static int listeners(NatsBroker server, String subject) {
        byte[] bytes = subject.getBytes(UTF_8);
        Matches<Subscription> matches =
                server.view().accounts().defaultAccount().interest().match(bytes, 0, bytes.length);
        return matches.plainCount() + (matches.groupCount() == 0 ? 0 : matches.groupSize(0));
    }
}
