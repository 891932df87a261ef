package dev.natsbroker.broker.replication.ratis;

import static dev.natsbroker.broker.replication.ratis.CommitSteps.STEP_ENTRIES;
import static dev.natsbroker.broker.replication.ratis.CommitSteps.STEP_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CommitStepsTest {
    private static final long NOTHING = -1;

    private final CommitSteps steps = new CommitSteps(0);

    @BeforeEach
    void sendTheFirstIndexAtOnce() {
        assertThat(steps.next(2, NOTHING, 0)).isEqualTo(2);
    }

    @Test
    void shouldAdvanceAfterSomeEntries() {
        assertThat(steps.next(1 + STEP_ENTRIES, NOTHING, 1)).isEqualTo(2);
        assertThat(steps.next(2 + STEP_ENTRIES, NOTHING, 2)).isEqualTo(2 + STEP_ENTRIES);
    }

    @Test
    void shouldAdvanceAfterSomeTime() {
        assertThat(steps.next(3, NOTHING, STEP_NANOS - 1)).isEqualTo(2);
        assertThat(steps.next(3, NOTHING, STEP_NANOS)).isEqualTo(3);
    }

    @Test
    void shouldAdvanceAtOnceForAReaderAndNotFallBack() {
        assertThat(steps.next(4, 3, 1)).isEqualTo(4);
        assertThat(steps.next(5, 3, 2)).isEqualTo(4);
    }
}
