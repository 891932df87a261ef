package dev.natsbroker.broker.jetstream.stream.origin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.runtime.Timers;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SourceStartsTest {
    private static final Duration INTERVAL = Duration.ofNanos(SourceStarts.INTERVAL_NANOS);

    private final ManualClock clock = new ManualClock(Instant.EPOCH);
    private final SourceStarts starts = new SourceStarts(new Timers(clock, new Timers.Wakeup() {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public Future<?> schedule(Runnable task, long delay, TimeUnit unit) {
            return new CompletableFuture<>();
        }
    }));
    private int started;

    @Test
    void shouldStartAFewInEachIntervalUntilCancelled() {
        for (int i = 0; i < 3 * SourceStarts.AT_ONCE; i++) {
            starts.add(() -> started++);
        }
        assertThat(started).isEqualTo(SourceStarts.AT_ONCE);

        clock.advance(INTERVAL);
        assertThat(started).isEqualTo(2 * SourceStarts.AT_ONCE);

        starts.cancel();
        clock.advance(INTERVAL);
        assertThat(started).isEqualTo(2 * SourceStarts.AT_ONCE);
    }
}
