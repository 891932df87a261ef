package dev.natsbroker.spring;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class NatsClockTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final ManualScheduler scheduler = new ManualScheduler();
    private final NatsClock clock = NatsClock.of(scheduler);

    @Test
    void shouldJumpWithItsScheduler() {
        long near = clock.deadlineAfter(HOUR);
        long far = clock.deadlineAfter(HOUR.multipliedBy(2));

        scheduler.advance(HOUR);

        assertThat(clock.hasPassed(near)).isTrue();
        assertThat(clock.hasPassed(far)).isFalse();
    }

    @Test
    void shouldGoOnWhileItsSchedulerStandsStill() {
        AtomicBoolean hasRun = new AtomicBoolean();
        long deadline = clock.deadlineAfter(Duration.ofMillis(1));

        clock.schedule(() -> hasRun.set(true), Duration.ofMillis(1));

        await().untilTrue(hasRun);
        assertThat(clock.hasPassed(deadline)).isTrue();
    }

    /** An application's scheduler, whose time stands still. */
    private record Own(Executor timers) implements NatsScheduler {
        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public void execute(Runnable task) {
            NatsScheduler.system().execute(task);
        }

        @Override
        public void schedule(Runnable task, Duration delay) {
            timers.execute(task);
        }
    }

    @Test
    void shouldGoOnWhenItsSchedulerIsShutDown() {
        AtomicBoolean hasRun = new AtomicBoolean();
        NatsClock closing = NatsClock.of(new Own(task -> {
            throw new RejectedExecutionException();
        }));

        var unused = closing.schedule(() -> hasRun.set(true), Duration.ofMillis(1));

        await().untilTrue(hasRun);
    }

    @Test
    void shouldNotFillItsSchedulerWithCancelledTimers() {
        List<Runnable> kept = new CopyOnWriteArrayList<>();
        NatsClock own = NatsClock.of(new Own(kept::add));

        for (int i = 0; i < 3; i++) {
            own.schedule(() -> {}, HOUR).cancel(false);
        }

        assertThat(kept).hasSize(1);
    }

    @Test
    void shouldRunTimersOfOneSecondEachAtItsTime() {
        Future<?> second = clock.schedule(() -> {}, HOUR.plusMillis(2));
        Future<?> third = clock.schedule(() -> {}, HOUR.plusMillis(3));
        Future<?> first = clock.schedule(() -> {}, HOUR.plusMillis(1));
        scheduler.advance(HOUR);

        for (Future<?> next : List.of(first, second, third)) {
            assertThat(next).isNotDone();
            scheduler.advance(Duration.ofMillis(1));
            assertThat(next).isDone();
        }
    }

    @Test
    void shouldRunOnlyTheTimersThatAreNotCancelled() {
        List<String> run = new CopyOnWriteArrayList<>();
        Future<?> cancelled = clock.schedule(() -> run.add("cancelled"), HOUR);
        clock.schedule(() -> run.add("kept"), HOUR);

        cancelled.cancel(false);
        scheduler.advance(HOUR);

        await().until(() -> run.contains("kept"));
        assertThat(run).containsExactly("kept");
        assertThat(cancelled).isCancelled();
    }
}
