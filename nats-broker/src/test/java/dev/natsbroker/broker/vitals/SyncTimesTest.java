package dev.natsbroker.broker.vitals;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.ManualClock;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class SyncTimesTest {
    private final ManualClock clock = new ManualClock(Instant.EPOCH);
    private final SyncTimes syncs = new SyncTimes(clock::nanoTime);

    private void sync(int times, long millis) {
        for (int i = 0; i < times; i++) {
            long began = syncs.begin();
            clock.advance(Duration.ofMillis(millis));
            syncs.end(began, true);
        }
    }

    @Test
    void shouldNotTakeLargeFilesOrAPauseForASlowDisk() {
        for (int i = 0; i < 30; i++) {
            sync(50, 20);
            sync(1, i == 10 ? 60_000 : 2_000);

            assertThat(syncs.isSlow()).isFalse();
        }
    }

    @Test
    void shouldStaySlowUntilSyncsAreQuick() {
        sync(15, 1_500);
        clock.advance(Duration.ofHours(1));
        sync(1, 1);
        assertThat(syncs.isSlow()).isTrue();

        sync(1_100, 10);

        assertThat(syncs.isSlow()).isFalse();
        assertThat(syncs.recent()).hasMillis(10);
    }

    @Test
    void shouldCountASyncThatDoesNotEnd() {
        syncs.begin();

        sync(2_000, 10);

        assertThat(syncs.recent()).hasSeconds(20);
        assertThat(syncs.isSlow()).isTrue();
    }
}
