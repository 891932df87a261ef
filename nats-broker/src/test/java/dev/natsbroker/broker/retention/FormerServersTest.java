package dev.natsbroker.broker.retention;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.peer.ClusterClock;
import dev.natsbroker.broker.jetstream.peer.HaAssets;
import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import dev.natsbroker.broker.jetstream.peer.LivePeers;
import dev.natsbroker.broker.jetstream.peer.PeerVitals;
import dev.natsbroker.broker.jetstream.peer.RecoveryStatus;
import dev.natsbroker.broker.jetstream.peer.ReleaseNumber;
import dev.natsbroker.broker.jetstream.peer.ServerProfile;
import dev.natsbroker.broker.monitoring.MonitoredBroker;
import dev.natsbroker.broker.replication.network.SystemNetwork;
import dev.natsbroker.broker.runtime.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Servers of a JetStream cluster that are replaced by servers with other names. */
class FormerServersTest {
    private long nowNanos;

    private final LivePeers peers = new LivePeers(new ClusterClock() {
        @Override
        public long nanoTime() {
            return nowNanos;
        }

        @Override
        public void after(Duration delay, Executor owner, Runnable task) {}
    });

    @Test
    void shouldForgetOnlyThoseThatAreNoMembersAndHaveLongBeenSilent() {
        hear("member");
        hear("former");
        nowNanos += Duration.ofHours(1).toNanos();
        hear("joining");

        peers.forgetFormer(Set.of("member"));

        assertThat(peers.lastOf("former")).isNull();
        assertThat(peers.lastOf("member")).isNotNull();
        assertThat(peers.lastOf("joining")).isNotNull();
    }

    private void hear(String server) {
        peers.heard(
                server,
                new Heartbeat(
                        new ServerProfile("store", "C", List.of(), 1_000, 1_000),
                        null,
                        server,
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
                        List.of()));
    }

    @Test
    @Tag("full")
    void shouldDropTheOutboxesOfUnreachableServersForANewOne() throws IllegalAccessException {
        try (MonitoredBroker server = MonitoredBroker.start()) {
            SystemNetwork network = new SystemNetwork(
                    "own",
                    null,
                    Objects.requireNonNull(server.view().accounts().systemAccount()),
                    server.view().loops(),
                    new Random(1),
                    server.view().clients().log());
            try {
                for (int number = 0; number < 5; number++) {
                    network.send("former" + number, "topic", new byte[1]);
                    Await.success(() -> "empty outboxes", () -> requireEmptyOutboxes(network));
                }

                assertThat(sizesOf(network)).containsEntry("SystemNetwork.outboxes", 1L);
            } finally {
                network.close();
            }
        }
    }

    private static boolean requireEmptyOutboxes(SystemNetwork network) throws IllegalAccessException {
        if (sizesOf(network).getOrDefault("Outbox.waiting", 0L) > 0) {
            throw new IllegalStateException("A message still waits");
        }
        return true;
    }

    private static Map<String, Long> sizesOf(SystemNetwork network) throws IllegalAccessException {
        return TableSizes.of(
                List.of(network),
                Set.of(
                        "SystemNetwork.sender",
                        "SystemNetwork.inbox",
                        "SystemNetwork.subscriptions",
                        "Outbox.sender",
                        "Outbox.loop",
                        "Outbox.peerLinks"));
    }
}
