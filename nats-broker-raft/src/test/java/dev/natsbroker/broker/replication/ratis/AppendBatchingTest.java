package dev.natsbroker.broker.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.replication.GroupStatus;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AppendBatchingTest {
    private final AppendBatching batching = new AppendBatching(0);

    @Test
    void shouldNotHoldTheFirstBlockAfterAQuietTime() {
        batching.gather(1);

        assertThat(batching.isGathering(0)).isFalse();
    }

    @Test
    void shouldGatherForALimitedTimeAfterARequest() {
        batching.sent(0);
        batching.gather(1);

        assertThat(batching.isGathering(AppendBatching.GATHER_NANOS - 1)).isTrue();
        assertThat(batching.isGathering(AppendBatching.GATHER_NANOS)).isFalse();
    }

    @Test
    void shouldGatherALimitedNumberOfBytes() {
        batching.sent(0);
        batching.gather(AppendBatching.GATHER_BYTES);

        assertThat(batching.isGathering(0)).isFalse();
    }

    @Test
    void shouldGatherSoFewBlocksThatTheFollowerStaysCurrent() {
        batching.sent(0);
        IntStream.range(0, GroupStatus.CURRENT_LAG_MAX / 2).forEach(block -> batching.gather(1));

        assertThat(batching.isGathering(0)).isFalse();
    }

    @Test
    void shouldHoldNothingOnceItIsNeeded() {
        batching.sent(0);
        batching.gather(1);
        batching.endGathering();

        assertThat(batching.isGathering(0)).isFalse();
    }

    @Test
    void shouldNotTakeOneSlowAnswerForTheUsualTime() {
        IntStream.range(0, 50).forEach(answer -> batching.answered(1_000));
        batching.answered(5_000);

        assertThat(batching.usualNanos()).isBetween(1_500L, 2_000L);
    }

    @Test
    void shouldReplaceOnlyALeaderWhoseDiskIsMuchSlower() {
        long millisecond = 1_000_000;

        assertThat(AppendBatching.outrunsLeader(millisecond, 10 * millisecond)).isTrue();
        assertThat(AppendBatching.outrunsLeader(6 * millisecond, 10 * millisecond))
                .isFalse();
        assertThat(AppendBatching.outrunsLeader(millisecond / 10, millisecond)).isFalse();
        assertThat(AppendBatching.outrunsLeader(Long.MAX_VALUE, 10 * millisecond))
                .isFalse();
    }
}
