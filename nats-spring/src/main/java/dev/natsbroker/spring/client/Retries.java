package dev.natsbroker.spring.client;

import dev.natsbroker.spring.NatsScheduler;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.springframework.util.backoff.BackOff;
import org.springframework.util.backoff.BackOffExecution;
import org.springframework.util.backoff.FixedBackOff;

/** The retries of one blocking call: pauses from a {@link BackOff}, on the clock of a scheduler. Used by one thread at a time. */
public final class Retries {
    /** The pause while a stream has no leader (ADR-22). */
    public static final Duration PAUSE = Duration.ofMillis(250);

    /** Pauses of {@link #PAUSE}, without end. */
    public static final BackOff STEADY = new FixedBackOff(PAUSE.toMillis());

    private final NatsScheduler scheduler;
    private final BackOffExecution pauses;
    private final long start;

    /** Begins to count the time. */
    public Retries(BackOff backOff, NatsScheduler scheduler) {
        this.scheduler = scheduler;
        this.pauses = backOff.start();
        this.start = scheduler.nanoTime();
    }

    public Duration elapsed() {
        return Duration.ofNanos(scheduler.nanoTime() - start);
    }

    /** Waits for the next attempt; returns false if the back-off allows none. */
    public boolean awaitNext() throws InterruptedException {
        long millis = pauses.nextBackOff();
        if (millis == BackOffExecution.STOP) {
            return false;
        }
        CountDownLatch due = new CountDownLatch(1);
        scheduler.schedule(due::countDown, Duration.ofMillis(millis));
        due.await();
        return true;
    }
}
