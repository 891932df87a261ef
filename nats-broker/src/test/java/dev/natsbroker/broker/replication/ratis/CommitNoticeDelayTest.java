package dev.natsbroker.broker.replication.ratis;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CommitNoticeDelayTest {
    private final CommitNoticeDelay pace = new CommitNoticeDelay();

    @Test
    void shouldOutlastALateAnswerWhileTheLogIsBusy() {
        long usual = MILLISECONDS.toNanos(3);

        pace.busy(usual);

        assertThat(pace.nanos()).isGreaterThan(3 * usual);
    }

    @Test
    void shouldNotTellMoreOftenForAQuickFollower() {
        pace.busy(MICROSECONDS.toNanos(100));

        assertThat(pace.nanos()).isEqualTo(CommitNoticeDelay.QUIET_NANOS);
    }

    @Test
    void shouldNotWaitLongerThanBlocksAreGatheredIfNoFollowerAnswers() {
        pace.busy(Long.MAX_VALUE);

        assertThat(pace.nanos()).isEqualTo(AppendBatching.GATHER_NANOS);
    }

    @Test
    void shouldTellSoonAgainWhenTheLogHasBecomeQuiet() {
        pace.busy(MILLISECONDS.toNanos(3));

        pace.quiet();

        assertThat(pace.nanos()).isEqualTo(CommitNoticeDelay.QUIET_NANOS);
    }
}
