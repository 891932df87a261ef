package dev.natsbroker.broker.jetstream.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.peer.ClusterClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class CommitDelayTest {
    private static final long MILLISECOND = Duration.ofMillis(1).toNanos();

    private final StoppedClock clock = new StoppedClock();
    private final CommitDelay delay = new CommitDelay(clock, Runnable::run);

    @Test
    void shouldHoldTheRestOfAWindowUntilTheNextBurstHasJoinedIt() {
        delay.committed(430, MILLISECOND);

        assertThat(delay.holds(82)).isTrue();
        assertThat(delay.holds(82 + 430)).isFalse();
    }

    @Test
    void shouldNeverHoldAfterAQuietBlock() {
        delay.committed(CommitDelay.BUSY_ENTRIES - 1, MILLISECOND);

        assertThat(delay.holds(1)).isFalse();
        assertThat(clock.timers).isEmpty();
    }

    @Test
    void shouldHoldNoLongerThanTheLastCommitTook() {
        delay.committed(500, MILLISECOND);
        delay.holds(1);
        delay.holds(2);

        assertThat(clock.timers).extracting(Timer::delay).containsExactly(Duration.ofMillis(1));
        clock.runFirstTimer();
        assertThat(delay.holds(2)).isFalse();
    }

    @Test
    void shouldNotAddASlowCommitToTheNextOne() {
        delay.committed(500, 400 * MILLISECOND);
        delay.holds(1);

        assertThat(clock.timers).extracting(Timer::delay).containsExactly(CommitDelay.DELAY_MAX);
    }

    @Test
    void shouldSetAnotherTimerIfThatOfAnEarlierDelayComesTooSoon() {
        delay.committed(500, MILLISECOND);
        delay.holds(1);
        delay.committed(500, 2 * MILLISECOND);

        clock.runFirstTimer();

        assertThat(delay.holds(1)).isTrue();
        assertThat(clock.timers).extracting(Timer::delay).containsExactly(Duration.ofMillis(1));
    }

    private record Timer(Duration delay, Runnable task) {}

    private static final class StoppedClock implements ClusterClock {
        final List<Timer> timers = new ArrayList<>();
        long nanos;

        void runFirstTimer() {
            Timer first = timers.remove(0);
            nanos += first.delay().toNanos();
            first.task().run();
        }

        @Override
        public long nanoTime() {
            return nanos;
        }

        @Override
        public void after(Duration delay, Executor owner, Runnable task) {
            timers.add(new Timer(delay, task));
        }
    }
}
