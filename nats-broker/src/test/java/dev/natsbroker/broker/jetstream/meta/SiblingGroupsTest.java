package dev.natsbroker.broker.jetstream.meta;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.peer.ClusterClock;
import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import dev.natsbroker.broker.jetstream.peer.LivePeers;
import dev.natsbroker.broker.jetstream.peer.RecoveryStatus;
import dev.natsbroker.broker.jetstream.peer.ServerProfile;
import dev.natsbroker.broker.jetstream.peer.ServerRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SiblingGroupsTest {
    private final Catalog catalog = new Catalog();
    private final LivePeers livePeers = new LivePeers(new StoppedPace());

    private static final class StoppedPace implements ClusterClock {
        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public void after(Duration delay, Executor owner, Runnable task) {}
    }

    private static ServerProfile profile(boolean importsStores) {
        return new ServerProfile("store", "C", List.of(), 1, 1, importsStores, importsStores);
    }

    @ParameterizedTest
    @CsvSource({"true,,true", "false,,false", "false,true,true", "true,false,false"})
    void shouldBelieveAServerThatIsOnlineRatherThanTheCatalog(
            boolean stored, @Nullable Boolean heard, boolean expected) {
        CatalogChange change = CatalogChange.empty(1);
        change.servers().add(new ServerRecord("a", profile(stored), false));
        catalog.apply(change);
        if (heard != null) {
            livePeers.heard(
                    "a",
                    new Heartbeat(
                            profile(heard),
                            null,
                            "a",
                            Map.of(),
                            null,
                            Heartbeat.Presence.STAYING,
                            0,
                            false,
                            Map.of(),
                            RecoveryStatus.NONE));
        }
        StreamRecord stream = new StreamRecord(
                "A",
                Instant.EPOCH,
                StreamConfig.builder().name("s").build(),
                new Assignment(1, 1, List.of("a", "b")),
                null);

        assertThat(new SiblingGroups(catalog, livePeers, stream).areReachable()).isEqualTo(expected);
    }
}
