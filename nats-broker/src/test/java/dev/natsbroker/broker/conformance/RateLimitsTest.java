package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.monitoring.meters.BrokerMeters;
import dev.natsbroker.broker.runtime.Await;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rate limits of users, accounts and streams, on virtual time. */
@Tag("full")
class RateLimitsTest {
    private static final String PUB = "PUB a 1\r\nx\r\n";
    private static final String CONF = """
            ping_interval: 10s
            jetstream { store_dir: '%s' }
            websocket { listen: "127.0.0.1:-1", no_tls: true }
            leafnodes { listen: "127.0.0.1:-1" }
            system_account: SYS
            accounts {
              A {
                jetstream: enabled
                users: [
                  {user: free, password: p}
                  {user: ten, password: p, limits {msgs_per_second: %d}}
                  {user: small, password: p, limits {bytes_per_second: 10}}
                ]
              }
              B { limits {msgs_per_second: 5}, users: [{user: b1, password: p}, {user: b2, password: p}] }
              SYS { users: [{user: sys, password: p}] }
            }
            """;

    private final Path store;

    @AutoClose
    private final EmbeddedServer server;

    @AutoClose
    private final RawClient subscriber;

    RateLimitsTest(@TempDir Path store) {
        this.store = store;
        server = EmbeddedServer.start(CONF.formatted(store, 10));
        subscriber = server.connect(login("free"))
                .answeringPings()
                .send("SUB a 1\r\n")
                .expectSilenceUntilPong();
    }

    private static String login(String user) {
        return "\"user\":\"" + user + "\",\"pass\":\"p\"";
    }

    private void expectExactly(int messages) {
        subscriber.expect("MSG a 1 1\r\nx\r\n".repeat(messages)).expectSilenceUntilPong();
    }

    private void awaitThrottled(String account, String user) {
        MeterRegistry registry = new SimpleMeterRegistry();
        try (BrokerMeters meters = new BrokerMeters(server.broker().view())) {
            meters.bindTo(registry);
            Await.until(
                    "a throttled connection",
                    () -> registry.get("nats.broker.throttled.connections")
                                    .gauge()
                                    .value()
                            == 1);
            assertThat(registry.get("nats.broker.throttled.user.connections")
                            .tags("account", account, "user", user)
                            .gauge()
                            .value())
                    .isOne();
        }
    }

    @Test
    void shouldDelayWhatExceedsTheLimitEvenAfterTheEndOfInput() {
        try (RawClient client = server.connect(login("ten"))) {
            client.send(PUB.repeat(23)).shutdownOutput();
            awaitThrottled("A", "ten");
            expectExactly(10);

            server.advance(Duration.ofMillis(500));
            expectExactly(5);
            server.advance(Duration.ofMillis(800));
            expectExactly(8);
            client.expectClosed();
        }
    }

    @Test
    void shouldGainNothingByReconnecting() {
        try (RawClient first = server.connect(login("ten"))) {
            first.send(PUB.repeat(10)).shutdownOutput();
            first.expectClosed();
        }

        try (RawClient second = server.connect(login("ten"))) {
            second.expectSilenceUntilPong().send(PUB);

            awaitThrottled("A", "ten");
            expectExactly(10);
        }
    }

    @Test
    void shouldShareTheLimitOfAnAccountAndShowWhoWaits() {
        try (RawClient first = server.connect(login("b1"));
                RawClient second = server.connect(login("b2"));
                JetStreamWire system = new JetStreamWire(server, login("sys"))) {
            first.send(PUB.repeat(5)).expectSilenceUntilPong();
            second.send(PUB);
            awaitThrottled("B", "b2");
            assertThat(system.ask("$SYS.REQ.SERVER.PING.CONNZ", "").payload()).containsOnlyOnce("\"throttled\":true");

            server.advance(Duration.ofMillis(200));
            second.expectSilenceUntilPong();

            assertThat(system.ask("$SYS.REQ.SERVER.PING.CONNZ", "").payload())
                    .doesNotContain("\"throttled\":")
                    .containsOnlyOnce("\"throttled_time\":\"200ms\"");
        }
    }

    @Test
    void shouldNotTakeAThrottledClientForStale() {
        try (RawClient client = server.connect(login("small"))) {
            client.send("PUB b 1010\r\n" + "x".repeat(1010) + "\r\n");
            awaitThrottled("A", "small");

            for (int interval = 0; interval < 10; interval++) {
                server.advance(Duration.ofSeconds(10));
                subscriber.expectSilenceUntilPong().expectSilenceUntilPong();
            }

            client.expectSilenceUntilPong();
        }
    }

    @Test
    void shouldReleaseAClientWhenAReloadLiftsItsLimit() {
        try (RawClient client = server.connect(login("ten"))) {
            client.send(PUB.repeat(1000));
            awaitThrottled("A", "ten");

            server.reload(CONF.formatted(store, -1));

            expectExactly(1000);
        }
    }

    @Test
    void shouldLimitAWebSocketClient() {
        try (WebSocketClient client = WebSocketClient.connect(server.webSocketPort(), login("ten"))) {
            client.send(PUB.repeat(12));
            awaitThrottled("A", "ten");
            expectExactly(10);

            server.advance(Duration.ofMillis(200));

            expectExactly(2);
        }
    }

    @Test
    void shouldLimitALeafNode() {
        try (LeafPeer leaf = LeafPeer.join(server, "L", "," + login("ten"))) {
            leaf.send("LMSG a 1\r\nx\r\n".repeat(15));
            awaitThrottled("A", "ten");
            expectExactly(11);

            server.advance(Duration.ofMillis(400));

            expectExactly(4);
        }
    }

    @Test
    void shouldSlowTheClientsOfAStreamAndRejectRequestsFromOtherServers() {
        try (JetStreamWire admin = new JetStreamWire(server, login("free"));
                RawClient client = server.connect(login("free"));
                LeafPeer leaf = LeafPeer.join(server, "L", "," + login("free"))) {
            admin.stream("S", "'subjects':['a'],'storage':'memory','metadata':{'broker.max_msgs_per_second':'4'}");
            int acks = admin.listen("ack");

            client.send(PUB.repeat(8));
            awaitThrottled("A", "free");
            expectExactly(5);
            leaf.send("LMSG a ack 1\r\nx\r\n");
            assertThat(admin.next(acks).payload()).contains("\"code\":429");
            server.advance(Duration.ofSeconds(1));
            client.expectSilenceUntilPong();

            assertThat(admin.state("S").path("messages").asInt()).isEqualTo(8);
        }
    }

    @Test
    void shouldRejectARateOfZero() {
        assertThatThrownBy(() -> server.reload(CONF.formatted(store, 0)))
                .hasMessageContaining("msgs_per_second is 0; use a positive number");
    }
}
