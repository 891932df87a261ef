package dev.natsbroker.broker.replication.ratis;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CommitNoticeDelayTest {
    private final CommitNoticeDelay batching = new CommitNoticeDelay();

    @Test
    void shouldOutlastALateAnswerWhileTheLogIsBusy() {
        long usual = MILLISECONDS.toNanos(3);

        batching.busy(usual);

        assertThat(batching.nanos()).isGreaterThan(3 * usual);
    }

    @Test
    void shouldNotTellMoreOftenForAQuickFollower() {
        batching.busy(MICROSECONDS.toNanos(100));

        assertThat(batching.nanos()).isEqualTo(CommitNoticeDelay.QUIET_NANOS);
    }

    @Test
    void shouldNotWaitLongerThanBlocksAreGatheredIfNoFollowerAnswers() {
        batching.busy(Long.MAX_VALUE);

        assertThat(batching.nanos()).isEqualTo(CommitNoticeDelay.BUSY_NANOS_MAX);
    }

    @Test
    void shouldTellSoonAgainWhenTheLogHasBecomeQuiet() {
        batching.busy(MILLISECONDS.toNanos(3));

        batching.quiet();

        assertThat(batching.nanos()).isEqualTo(CommitNoticeDelay.QUIET_NANOS);
    }
}
