package dev.natsbroker.broker.jetstream.takeover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.model.StorageType;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.peer.Codec;
import dev.natsbroker.broker.jetstream.takeover.format.AssignedStream;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignCatalog;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignConsumer;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignConsumerState;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TakeoverPlanTest {
    private static final List<String> PEERS =
            Stream.of("S1", "S2", "S3").map(ShortHash::of).toList();
    private static final AssignedStream ORDERS = stream(1);

    private static AssignedStream stream(long createdSecond) {
        return new AssignedStream(
                "A",
                Instant.ofEpochSecond(createdSecond),
                StreamConfig.builder().name("ORDERS").build(),
                List.of());
    }

    private static MemberReport report(long index, AssignedStream stream, long last, long messages, boolean isDamaged) {
        return new MemberReport(
                PEERS,
                new ForeignCatalog(1, index, List.of(stream), Map.of(), Map.of(stream.label(), PEERS)),
                List.of(new MemberReport.Copy(stream, last, messages, isDamaged)));
    }

    private static TakeoverPlan plan(MemberReport first, MemberReport second, MemberReport third) {
        return TakeoverPlan.of(Map.of("S1", first, "S2", second, "S3", third));
    }

    @Test
    void shouldPreferTheLongestCopyAndThenAnIntactOne() {
        assertThat(plan(report(1, ORDERS, 8, 8, false), report(1, ORDERS, 9, 8, true), report(1, ORDERS, 9, 9, false))
                        .streams())
                .containsOnlyKeys("S3");
    }

    @Test
    void shouldOutvoteACopyThatMissedADeletionOrLostMessages() {
        for (long odd : new long[] {0, 9}) {
            assertThat(plan(
                                    report(1, ORDERS, 9, odd, false),
                                    report(1, ORDERS, 9, 5, false),
                                    report(1, ORDERS, 9, 5, false))
                            .streams())
                    .containsOnlyKeys("S2");
        }
    }

    @Test
    void shouldIgnoreAnEarlierStreamOfTheSameName() {
        assertThat(plan(report(1, ORDERS, 900, 900, false), report(3, stream(2), 1, 1, false), MemberReport.EMPTY)
                        .streams())
                .containsOnlyKeys("S2");
    }

    @Test
    void shouldDropADeletedStreamUnlessItsMemberHasNoCatalog() {
        MemberReport stale = report(1, ORDERS, 1, 1, false);
        MemberReport newer = withoutCopies(Map.of());

        assertThat(plan(stale, newer, newer).streams()).isEmpty();
        assertThat(plan(stale, newer, newer).remarks())
                .singleElement()
                .asString()
                .contains("had deleted it");
        assertThat(plan(stale, newer, newer).orphans()).isEmpty();
        assertThat(plan(new MemberReport(PEERS, null, stale.copies()), newer, newer)
                        .streams())
                .containsOnlyKeys("S1");
    }

    @Test
    void shouldTakeAConsumerFromAnotherMemberThanItsStream() {
        AssignedStream behind = ORDERS.with(List.of(consumer(3)));
        AssignedStream ahead = ORDERS.with(List.of(consumer(5)));

        assertThat(plan(report(1, behind, 9, 9, false), report(1, ahead, 8, 8, false), MemberReport.EMPTY)
                        .streamsOf("S1"))
                .containsExactly(ahead);
    }

    private static ForeignConsumer consumer(long floor) {
        return new ForeignConsumer(
                "c", Instant.EPOCH, "{}", new ForeignConsumerState(floor, floor, 5, 5, List.of(), Map.of()));
    }

    @Test
    void shouldWaitForEveryMemberAndAcceptAnEmptyStoreForALostOne() {
        MemberReport report = report(1, ORDERS, 1, 1, false);

        Map<String, MemberReport> reports = Map.of("S1", report, "S2", MemberReport.EMPTY, "NEW", MemberReport.EMPTY);

        assertThat(TakeoverPlan.missingFrom(reports, Set.of()))
                .singleElement()
                .extracting(member -> member.describe(reports.keySet()))
                .isEqualTo("'S3', peer id " + PEERS.get(2) + ", with replicas of 'A > ORDERS'");
        assertThat(TakeoverPlan.missingFrom(reports, Set.of("S3"))).isEmpty();
        assertThat(TakeoverPlan.missingFrom(reports, Set.of(PEERS.get(2)))).isEmpty();
    }

    @Test
    void shouldNotWaitForAMemberWithoutStreamsOnceAMajorityHasReported() {
        MemberReport report = withoutCopies(Map.of(ORDERS, "S1"));

        assertThat(TakeoverPlan.missingFrom(Map.of("S1", report), Set.of())).hasSize(2);
        assertThat(TakeoverPlan.missingFrom(Map.of("S1", report, "S2", report), Set.of()))
                .isEmpty();
    }

    @Test
    void shouldListACopyThatNoCatalogKnowsAndAStreamWithoutCopies() {
        MemberReport empty = withoutCopies(Map.of());
        MemberReport unknown = new MemberReport(
                PEERS, empty.catalog(), report(1, ORDERS, 1, 1, false).copies());
        MemberReport listing = withoutCopies(Map.of(ORDERS, "S3"));

        assertThat(plan(empty, unknown, empty).completed(List.of()).orphans())
                .isEqualTo(Map.of("S2", List.of("'A > ORDERS'")));
        assertThat(plan(listing, listing, MemberReport.EMPTY)
                        .completed(List.of("'A > LATE'"))
                        .missing())
                .containsExactly("'A > ORDERS'", "'A > LATE'");
    }

    @Test
    void shouldLeaveAMemoryStreamOnItsServer() {
        StreamConfig config =
                ORDERS.config().toBuilder().storage(StorageType.MEMORY).build();
        MemberReport report = withoutCopies(Map.of(new AssignedStream("A", Instant.EPOCH, config, List.of()), "S3"));

        assertThat(plan(report, report, report).streams()).containsOnlyKeys("S3");
    }

    @Test
    void shouldReadThePlanOfAnEarlierRelease() {
        byte[] stored = "{\"members\":[\"S1\"],\"streams\":{},\"remarks\":[],\"isComplete\":true}".getBytes(UTF_8);

        assertThat(Codec.decode(ByteBuffer.wrap(stored), TakeoverPlan.class))
                .isEqualTo(new TakeoverPlan(List.of("S1"), Map.of(), List.of(), true, false, Map.of(), List.of()));
    }

    private static MemberReport withoutCopies(Map<AssignedStream, String> servers) {
        Map<String, List<String>> placement = new HashMap<>();
        servers.forEach((stream, server) -> placement.put(stream.label(), List.of(ShortHash.of(server))));
        return new MemberReport(
                PEERS, new ForeignCatalog(1, 2, List.copyOf(servers.keySet()), Map.of(), placement), List.of());
    }
}
