package dev.natsbroker.broker.jetstream.meta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.peer.ClusterClock;
import dev.natsbroker.broker.jetstream.peer.HaAssets;
import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import dev.natsbroker.broker.jetstream.peer.LivePeers;
import dev.natsbroker.broker.jetstream.peer.PeerVitals;
import dev.natsbroker.broker.jetstream.peer.RecoveryStatus;
import dev.natsbroker.broker.jetstream.peer.ReleaseNumber;
import dev.natsbroker.broker.jetstream.peer.ServerProfile;
import dev.natsbroker.broker.jetstream.peer.ServerRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamPlacerTest {

    private final Catalog catalog = new Catalog();
    private final LivePeers livePeers = new LivePeers(new StoppedPace());

    private int lanes = 1;
    private Map<String, String> metadata = Map.of();

    private void add(String name, boolean isOnline, String... tags) {
        ServerProfile profile = new ServerProfile("store", "C", List.of(tags), 1_000, 1_000);
        CatalogChange change = CatalogChange.empty(catalog.revision() + 1);
        change.servers().add(new ServerRecord(name, profile));
        catalog.apply(change);
        livePeers.heard(
                name,
                new Heartbeat(
                        profile,
                        null,
                        name,
                        Map.of(),
                        null,
                        isOnline ? Heartbeat.Presence.STAYING : Heartbeat.Presence.GONE,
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

    private Rebalance plan(@Nullable String uniqueTag) {
        return new RebalancePlanner(new MetaContext(catalog, null, livePeers, null, uniqueTag, lanes)).plan();
    }

    private List<String> place(int replicas, long bytes, @Nullable String uniqueTag) {
        CatalogChange change = CatalogChange.empty(catalog.revision() + 1);
        StreamConfig config = StreamConfig.builder()
                .name("s" + change.revision())
                .numReplicas(replicas)
                .maxBytes(bytes)
                .metadata(metadata)
                .build();
        Assignment assignment = new StreamPlacer(
                        catalog,
                        livePeers,
                        uniqueTag,
                        lanes,
                        "A",
                        config,
                        new StreamPlacer.Request("C", true, List.of(), Set.of()))
                .place(change);
        change.streams().add(new StreamRecord("A", Instant.EPOCH, config, assignment, null));
        catalog.apply(change);
        return assignment.servers();
    }

    @Test
    void shouldGiveServersWithManyLanesAGroupForEach() {
        List.of("a", "b", "c").forEach(name -> add(name, true));
        lanes = 16;

        IntStream.range(0, 40).forEach(stream -> place(3, 0, null));

        assertThat(catalog.groups()).hasSize(16);
    }

    @Test
    void shouldGiveThreeServersThreeGroupsWithThreeLeaders() {
        List.of("a", "b", "c").forEach(name -> add(name, true));

        IntStream.range(0, 90).forEach(i -> place(3, -1, null));

        assertThat(catalog.groups().values()).extracting(GroupRecord::home).containsExactlyInAnyOrder("a", "b", "c");
        assertThat(catalog.streams().stream()
                        .collect(Collectors.groupingBy(
                                stream -> stream.assignment().group(), Collectors.counting()))
                        .values())
                .containsOnly(30L);
    }

    @ParameterizedTest
    @CsvSource({"0,1", "0,8", "60,1", "60,8"})
    void shouldSpreadPartitionsWhateverElseTheServersHold(int others, int laneCount) {
        lanes = laneCount;
        List.of("a", "b", "c").forEach(name -> add(name, true));
        IntStream.range(0, others).forEach(i -> place(3, -1, null));
        List.of("d", "e").forEach(name -> add(name, true));
        metadata = Map.of("partition.of", "ORDERS");

        IntStream.range(0, 12).forEach(i -> place(3, -1, null));

        Partitions all = new Partitions(
                catalog,
                "A",
                StreamConfig.builder().name("next").metadata(metadata).build());
        assertThat(catalog.serverNames(false)).allSatisfy(server -> {
            assertThat(all.heldBy(server)).isBetween(7, 8);
            assertThat(all.ledBy(server)).isBetween(2, 3);
        });
    }

    @Test
    void shouldReturnGroupsToTheirHomesOnlyIfThatIsMoreEven() {
        List.of("a", "b", "c").forEach(name -> add(name, true));
        IntStream.range(0, 6).forEach(i -> place(3, -1, null));

        assertThat(returning(Map.of("a", "b", "b", "c", "c", "a"))).isEmpty();
        assertThat(returning(Map.of("a", "a", "b", "a", "c", "a"))).containsExactlyInAnyOrder("b", "c");
        // Neither return helps alone.
        assertThat(returning(Map.of("a", "a", "b", "a", "c", "b"))).containsExactlyInAnyOrder("b", "c");
    }

    private List<String> returning(Map<String, String> leadersByHome) {
        Map<Long, String> leaders = catalog.groups().values().stream()
                .collect(Collectors.toMap(GroupRecord::id, group -> leadersByHome.get(group.home())));
        return new LeaderShares(catalog, leaders)
                .returningTo(leadersByHome.keySet()).stream()
                        .map(GroupRecord::home)
                        .toList();
    }

    @Test
    void shouldPlanOnlyMovesThatTagsAndSpaceAllow() {
        add("a", true, "az:1");
        add("b", true, "az:2");
        IntStream.range(0, 8).forEach(i -> place(2, 100, "az:"));
        add("c", true, "az:2");
        add("d", true, "az:3", "!jetstream");

        assertThat(plan("az:").steps())
                .hasSize(4)
                .allMatch(step -> step.from().equals("b") && step.to().equals("c"));

        CatalogChange change = CatalogChange.empty(catalog.revision() + 1);
        change.servers().add(new ServerRecord("c", new ServerProfile("store", "C", List.of("az:2"), 250, 250)));
        catalog.apply(change);
        assertThat(plan("az:").steps()).hasSize(2);
    }

    @Test
    void shouldKeepTheGroupsOfALargeClusterFew() {
        IntStream.range(0, 11).forEach(i -> add("server" + i, true));

        IntStream.range(0, 600).forEach(i -> place(i % 4 == 0 ? 1 : 3, -1, null));

        assertThat(catalog.serverNames(false)).allSatisfy(server -> {
            assertThat(catalog.groups().values())
                    .filteredOn(group -> group.servers().contains(server))
                    .hasSizeLessThanOrEqualTo(12);
            assertThat(catalog.streams())
                    .filteredOn(stream -> stream.assignment().servers().contains(server))
                    .hasSizeBetween(100, 170);
        });
    }

    @Test
    void shouldTakeOneServerForEachValueOfTheUniqueTag() {
        add("a", true, "az:1");
        add("b", true, "az:1");
        add("c", true);
        add("d", true, "az:2");

        assertThat(place(2, -1, "az:")).containsExactly("a", "d");
        assertThatThrownBy(() -> place(3, -1, "az:"))
                .hasMessageContaining("no suitable peers for placement, server tag not unique");
    }

    @Test
    void shouldNeedAMajorityThatIsOnlineAndNotExcluded() {
        add("a", false);
        add("b", true);
        add("c", true, "!jetstream");

        assertThat(place(1, -1, null)).containsExactly("b");
        assertThatThrownBy(() -> place(2, -1, null)).hasMessageContaining(", exclude tag set, peer offline");
    }

    @Test
    void shouldReserveSpaceOnEachServerOfAStream() {
        List.of("a", "b", "c").forEach(name -> add(name, true));
        place(2, 600, null);

        assertThat(place(1, 600, null)).containsExactly("c");
        assertThatThrownBy(() -> place(1, 401, null)).hasMessageContaining(", insufficient storage");
    }

    private static final class StoppedPace implements ClusterClock {
        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public void after(Duration delay, Executor owner, Runnable task) {}
    }
}
