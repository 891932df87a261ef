package dev.natsbroker.test;

import static dev.natsbroker.test.SlowMachine.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.natsbroker.broker.NatsBroker;
import io.nats.client.Connection;
import io.nats.client.ConnectionListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three servers in the JVM of the test, seen by clients of the official library. One election is the quick tier's smoke test. */
@EmbeddedNats(servers = 3)
@SuppressWarnings("try") // close() of a jnats connection may throw InterruptedException
@Tag("full")
class EmbeddedClusterTest {

    /** What a client tells of its connection. */
    private final BlockingQueue<Connection> resubscribed = new LinkedBlockingQueue<>();

    private Connection connect(NatsBroker server, String name) throws Exception {
        return Nats.connect(SlowMachine.options(server)
                .connectionName(name)
                .reconnectWait(Duration.ofMillis(10))
                .maxReconnects(-1)
                .connectionListener((connection, event) -> {
                    if (event == ConnectionListener.Events.RESUBSCRIBED) {
                        resubscribed.add(connection);
                    }
                })
                .build());
    }

    private static String server(Connection client) {
        return client.getServerInfo().getServerName();
    }

    @Test
    void shouldTellClientsOfAllServers(NatsBroker broker) throws Exception {
        try (Connection client = connect(broker, "one")) {
            client.flush(LIMIT);

            assertThat(server(client)).isEqualTo("nats-1");
            assertThat(client.getServerInfo().getConnectURLs()).hasSize(3).contains("127.0.0.1:" + broker.port());
        }
    }

    @Test
    void shouldLetAClientGoOnAtAnotherServer(NatsBroker broker, NatsFaults faults, NatsAssertions assertions)
            throws Exception {
        try (Connection stays = connect(broker, "stays");
                Connection moves = connect(broker, "moves")) {
            // given a client that was moved off the first server
            Subscription orders = moves.subscribe("orders.*");
            moves.flush(LIMIT);
            try (NatsFault first = faults.stopServerOf("moves")) {
                assertThat(first).hasToString("server 1 is stopped");
                assertThat(broker.isRunning()).isFalse();
                awaitResubscribed(stays, moves);
                assertThat(server(moves)).isIn("nats-2", "nats-3");

                // when
                moves.flush(LIMIT); // the client tells of its subscriptions before the server has them
                assertions.awaitIdle(LIMIT); // so that each server knows who listens
                stays.publish("orders.new", "one".getBytes(StandardCharsets.UTF_8));

                // then
                assertThat(orders.nextMessage(LIMIT).getData()).asString().isEqualTo("one");
                assertions.published("orders.>").awaitCount(1, LIMIT).payloads().containsExactly("one");
            }
        }
    }

    private void awaitResubscribed(Connection... clients) throws InterruptedException {
        List<Connection> found = new ArrayList<>();
        while (!found.containsAll(List.of(clients))) {
            Connection next = resubscribed.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(next).as("a client has reconnected").isNotNull();
            found.add(next);
        }
    }

    @Test
    void shouldKeepTheStreamsOfAServerThatStartsAgain(NatsBroker broker, NatsFaults faults, NatsAssertions assertions)
            throws Exception {
        try (Connection client = connect(broker, "one")) {
            SlowMachine.addStream(client, "KEPT", 3);
            SlowMachine.store(client, "kept", "before");

            faults.stopServer(1).release();
            awaitResubscribed(client);

            assertThat(SlowMachine.store(client, "kept", "after").getSeqno()).isEqualTo(2);
            assertions.published("kept").payloads().containsOnly("before", "after");
        }
    }

    @Test
    void shouldReachTheStreamsFromEachServer(NatsBroker broker, NatsFaults faults) throws Exception {
        try (Connection client = connect(broker, "one")) {
            try (NatsFault first = faults.stopServer(1)) {
                awaitResubscribed(client);
                assertThat(first.hits()).isZero();
            }

            assertThat(server(client)).isNotEqualTo("nats-1");
            SlowMachine.addStream(client, "AFAR", 1);
            assertThat(SlowMachine.store(client, "afar", "one").getSeqno()).isEqualTo(1);
        }
    }

    @Test
    void shouldBreakThingsOnAllServers(NatsBroker broker, NatsFaults faults) throws Exception {
        try (Connection first = connect(broker, "one")) {
            NatsFault away = faults.stopServer(1);
            awaitResubscribed(first); // before the first server is back, or the client may return to it
            away.release();
            try (Connection second = connect(broker, "two")) {
                assertThat(server(second)).isNotEqualTo(server(first));

                assertThat(faults.disconnectAll()).isEqualTo(2);
            }
        }
    }

    @Test
    void shouldNameWhatCannotBeStopped(NatsFaults faults) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> faults.stopServer(4))
                .withMessage("There is no server 4: use 1 to 3");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> faults.stopServerOf("nobody"))
                .withMessageContaining("No client with the name \"nobody\"");
        try (NatsFault second = faults.stopServer(2)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> faults.stopServer(2))
                    .withMessageStartingWith("Server 2 is stopped already");
            assertThat(second.hits()).isZero();
        }
    }

    @Nested
    @EmbeddedNats
    class WithOneServer {
        @Test
        void shouldSayHowToGetMore(NatsFaults faults) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> faults.stopServer(1))
                    .withMessageContaining("@EmbeddedNats(servers = 3)");
        }
    }

    @Nested
    @EmbeddedNats(
            servers = 2,
            virtualTime = true,
            config = "server_name: shop, cluster { name: east }, authorization { user: ann, password: secret }")
    class WithAConfiguration {
        @Test
        void shouldTakeItOnEachServer(NatsBroker broker, NatsFaults faults, NatsTestClock clock) throws Exception {
            Options.Builder options = SlowMachine.options(broker).userInfo("ann", "secret");
            clock.advance(Duration.ofDays(1));
            String url;
            try (Connection client = Nats.connect(options.build())) {
                assertThat(client.getServerInfo().getCluster()).isEqualTo("east");
                url = client.getServerInfo().getConnectURLs().get(1);
            }

            try (NatsFault first = faults.stopServer(1);
                    Connection client =
                            Nats.connect(options.server("nats://" + url).build())) {
                assertThat(first.hits()).isZero();
                assertThat(server(client)).isEqualTo("shop-2");
            }
        }
    }
}
