package dev.natsbroker.broker.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.replica.ReplicaStatus;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AppendBatchingTest {
    private final AppendBatching pace = new AppendBatching(0);

    @Test
    void shouldNotHoldTheFirstBlockAfterAQuietTime() {
        pace.gather(1);

        assertThat(pace.isGathering(0)).isFalse();
    }

    @Test
    void shouldGatherForALimitedTimeAfterARequest() {
        pace.sent(0);
        pace.gather(1);

        assertThat(pace.isGathering(AppendBatching.GATHER_NANOS - 1)).isTrue();
        assertThat(pace.isGathering(AppendBatching.GATHER_NANOS)).isFalse();
    }

    @Test
    void shouldGatherALimitedNumberOfBytes() {
        pace.sent(0);
        pace.gather(AppendBatching.GATHER_BYTES);

        assertThat(pace.isGathering(0)).isFalse();
    }

    @Test
    void shouldGatherSoFewBlocksThatTheFollowerStaysCurrent() {
        pace.sent(0);
        IntStream.range(0, ReplicaStatus.CURRENT_LAG_MAX / 2).forEach(block -> pace.gather(1));

        assertThat(pace.isGathering(0)).isFalse();
    }

    @Test
    void shouldHoldNothingOnceItIsNeeded() {
        pace.sent(0);
        pace.gather(1);
        pace.endGathering();

        assertThat(pace.isGathering(0)).isFalse();
    }

    @Test
    void shouldNotTakeOneSlowAnswerForTheUsualTime() {
        IntStream.range(0, 50).forEach(answer -> pace.answered(1_000));
        pace.answered(5_000);

        assertThat(pace.usualNanos()).isBetween(1_500L, 2_000L);
    }
}
