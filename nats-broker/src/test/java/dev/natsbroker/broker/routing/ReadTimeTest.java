package dev.natsbroker.broker.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.ManualClock;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ReadTimeTest {
    private final ManualClock clock = new ManualClock(Instant.EPOCH);
    private final ReadTime time = new ReadTime();

    @Test
    void shouldGiveAllMessagesOfAReadOneTime() {
        time.beginRead();
        long first = time.nanoTime(clock);

        clock.advance(Duration.ofSeconds(1));

        assertThat(time.nanoTime(clock)).isEqualTo(first);
    }

    @Test
    void shouldFollowTheClockAfterARead() {
        time.beginRead();
        time.nanoTime(clock);
        time.endRead();

        for (int i = 0; i < 2; i++) {
            clock.advance(Duration.ofSeconds(1));
            assertThat(time.nanoTime(clock)).isEqualTo(clock.nanoTime());
        }
    }
}
