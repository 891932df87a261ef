package dev.natsbroker.spring;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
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
