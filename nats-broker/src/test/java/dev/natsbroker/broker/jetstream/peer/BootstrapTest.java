package dev.natsbroker.broker.jetstream.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BootstrapTest {
    private static final Topology CONNECTED =
            new Topology("east", 1, 1, Set.of(), Topology.Gateways.ALL_CONNECTED, false);

    private final Clock clock = new Clock();
    private final Bootstrap bootstrap = new Bootstrap("nats-0", clock, new SplittableRandom(1));

    @Test
    void shouldNotBootstrapWhileAnotherServerHasItsName() {
        Map<String, Heartbeat> online = Map.of("nats-0", heartbeat(null));
        for (int i = 0; i < 10; i++) {
            bootstrap.heardNamesake();
            assertThat(considerAfter(1, online)).isNull();
        }

        assertThat(considerAfter(3, online)).isNull();
        assertThat(considerAfter(2, online)).isNotNull();
    }

    @Test
    void shouldNotJoinWhileAnotherServerHasItsName() {
        BootstrapRecord cluster = new BootstrapRecord("1", Map.of("nats-1", "store"), "nats-1");
        Map<String, Heartbeat> online = Map.of("nats-0", heartbeat(null), "nats-1", heartbeat(cluster));

        bootstrap.heardNamesake();

        assertThat(considerAfter(1, online)).isNull();
        assertThat(considerAfter(2, online)).isEqualTo(cluster);
    }

    private @Nullable BootstrapRecord considerAfter(int seconds, Map<String, Heartbeat> online) {
        clock.nanos += Duration.ofSeconds(seconds).toNanos();
        return bootstrap.consider(new TreeMap<>(online), CONNECTED);
    }

    private static Heartbeat heartbeat(@Nullable BootstrapRecord cluster) {
        return new Heartbeat(
                new ServerProfile("store", "east", List.of(), 0, 0),
                cluster,
                "nats-0",
                Map.of(),
                null,
                Heartbeat.Presence.STAYING,
                0,
                false,
                Map.of(),
                RecoveryStatus.NONE,
                ReleaseNumber.OWN.number(),
                HaAssets.NONE,
                "",
                PeerVitals.UNKNOWN,
                List.of());
    }

    private static final class Clock implements ClusterClock {
        private long nanos;

        @Override
        public long nanoTime() {
            return nanos;
        }

        @Override
        public void after(Duration delay, Executor owner, Runnable task) {
            throw new UnsupportedOperationException("A bootstrap sets no timers");
        }
    }
}
