package dev.natsbroker.broker.jetstream.engine.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class GrowthTest {
    private final Growth growth = new Growth();
    private long seconds;
    private long bytes;

    private void grow(int forSeconds, long perSecond) {
        for (int i = 0; i < forSeconds; i += 5) {
            growth.add(Duration.ofSeconds(seconds).toNanos(), bytes);
            seconds += 5;
            bytes += 5 * perSecond;
        }
    }

    @Test
    void shouldTellTheTimeAtASteadyRate() {
        grow(300, 1_000);

        assertThat(growth.timeFor(3_600_000)).hasHours(1);
        assertThat(growth.timeFor(-1)).isZero();
    }

    @Test
    void shouldKnowNothingInTheFirstMinute() {
        grow(55, 1_000);

        assertThat(growth.timeFor(1)).isNull();
    }

    @Test
    void shouldNotContinueAGrowthThatHasEnded() {
        grow(300, 1_000);
        grow(70, 0);

        assertThat(growth.timeFor(1)).isNull();
    }

    @Test
    void shouldSpreadABurstOverTheWholeHistory() {
        grow(1_200, 0);
        grow(5, 120_000);
        grow(5, 0);

        assertThat(growth.timeFor(600_000)).hasMinutes(10);
    }
}
