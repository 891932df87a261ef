package dev.natsbroker.broker.jetstream.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.takeover.format.AssignedStream;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignCatalog;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignConsumer;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignConsumerState;
import java.time.Instant;
import java.util.List;
import java.util.Map;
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
                new ForeignCatalog(1, index, List.of(stream), Map.of()),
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
        MemberReport newer = new MemberReport(PEERS, new ForeignCatalog(1, 2, List.of(), Map.of()), List.of());

        assertThat(plan(stale, newer, newer).streams()).isEmpty();
        assertThat(plan(stale, newer, newer).remarks())
                .singleElement()
                .asString()
                .contains("had deleted it");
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

        assertThat(TakeoverPlan.missingFrom(Map.of("S1", report, "S2", MemberReport.EMPTY, "NEW", MemberReport.EMPTY)))
                .containsExactly(ShortHash.of("S3"));
    }
}
