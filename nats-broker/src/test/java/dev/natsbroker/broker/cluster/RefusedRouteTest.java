package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.conformance.LoopTurns;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ManualClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A server of the cluster takes the first connection of the pool, and nothing comes of the second one. */
class RefusedRouteTest {
    private static final String INFO = "INFO {\"server_id\":\"N" + "B".repeat(55)
            + "\",\"server_name\":\"B\",\"version\":\"2.15.1\",\"proto\":3,\"host\":\"127.0.0.1\",\"port\":1,"
            + "\"headers\":true,\"max_payload\":1048576,\"cluster\":\"C1\",\"route_pool_size\":3}\r\n";
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final ManualClock clock = new ManualClock(Instant.EPOCH);

    @AutoClose
    private final ServerSocket port = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());

    @AutoClose
    private final NatsBroker server = NatsBroker.builder()
            .clock(clock)
            .options(ConfigLoader.ofProcess(MappingCheck.NONE)
                    .loadText(
                            "listen: \"127.0.0.1:-1\"\ncluster { name: C1, listen: \"127.0.0.1:-1\","
                                    + " routes: [ \"nats-route://127.0.0.1:" + port.getLocalPort() + "\" ] }",
                            BrokerOptions.defaults())
                    .options())
            .start();

    RefusedRouteTest() throws IOException {}

    private RawClient accept() {
        try {
            return RawClient.of(port.accept());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldAskAgainBecauseItsAccountsHaveNoOtherWay() {
        clock.advance(SECOND);
        try (RawClient first = accept()) {
            first.send(INFO).readUntil("PING");
            first.send("PONG\r\n");
            try (RawClient second = accept()) {
                second.send("-ERR 'Authentication Timeout'\r\n").readUntilClosed();
            }

            CompletableFuture<RawClient> third = CompletableFuture.supplyAsync(this::accept);
            for (int i = 0; i < 12; i++) {
                LoopTurns.await(server);
                clock.advance(SECOND);
            }

            Await.until("another attempt", third::isDone);
            third.join().close();
        }
    }

    @Test
    void shouldNotTakeAConnectionThatOpensAfterItsRouteWasRemoved() {
        clock.advance(SECOND);
        try (RawClient first = accept()) {
            first.send(INFO).readUntil("PING");
            first.send("PONG\r\n");
            try (RawClient second = accept()) {
                server.reload(server.options().toBuilder()
                        .cluster(cluster -> cluster.routes(List.of()))
                        .build());
                first.readUntilClosed();

                assertThat(second.send(INFO).readUntilClosed()).doesNotContain("PING");
            }
        }
    }
}
