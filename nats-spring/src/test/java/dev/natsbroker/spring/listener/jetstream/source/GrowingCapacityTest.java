package dev.natsbroker.spring.listener.jetstream.source;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GrowingCapacityTest {
    private static final int PREFETCH = 500;
    private static final int SMALL = 128;

    private final AtomicInteger held = new AtomicInteger();
    private final Capacity capacity = new Capacity(PREFETCH, 1, 0, held);
    private long nowNanos;

    /** For three periods, so many messages arrive in each and are finished before the next. */
    private void handle(int messages, int bytesEach) {
        for (int period = 0; period < 3; period++) {
            capacity.noteArrival(messages, (long) messages * bytesEach, nowNanos);
            nowNanos += HandlingRate.PERIOD.toNanos();
        }
    }

    @ParameterizedTest(name = "{0} partitions, {1} messages of {2} bytes in a period: {3}")
    @CsvSource({
        "12, 100, 128, 500",
        "12, 2000, 128, 2000",
        "12, 20000, 128, 4000",
        "2, 20000, 128, 1000",
        "1, 20000, 128, 500",
        "12, 20000, 131072, 256"
    })
    void shouldHoldWhatTheHandlersFinishInAPeriod(int partitions, int messages, int bytesEach, int expected) {
        capacity.growUpTo(capacity.grownMaxOfPartitions(partitions), nowNanos);

        handle(messages, bytesEach);

        assertThat(capacity.free()).isEqualTo(expected);
        assertThat(capacity.requestMax()).isEqualTo(Math.min(expected, PREFETCH));
    }

    @ParameterizedTest(name = "max ack pending {0}, {1} messages in a period: {2}")
    @CsvSource({
        "1000, 100, 500",
        "1000, 700, 700",
        "1000, 20000, 900",
        "8000, 20000, 1000",
        "-1, 20000, 1000",
        "50, 20000, 500"
    })
    void shouldGrowForOneConsumerWithinItsLimit(long maxAckPending, int messages, int expected) {
        capacity.growUpTo(capacity.grownMaxOf(maxAckPending), nowNanos);

        handle(messages, SMALL);

        assertThat(capacity.free()).isEqualTo(expected);
    }

    @ParameterizedTest(name = "{0} threads with batches of {1}: {2}")
    @CsvSource({"1, 100, 900", "1, 300, 700", "4, 100, 600", "1, 500, 500"})
    void shouldLeaveAnotherInstanceABatchForEachThread(int concurrency, int batchSize, long expected) {
        assertThat(new Capacity(PREFETCH, concurrency, batchSize, held).grownMaxOf(1_000))
                .isEqualTo(expected);
    }

    @Test
    void shouldShrinkBeforeTheNextRequestOfAListenerThatHasBecomeSlow() {
        capacity.growUpTo(capacity.grownMaxOf(-1), nowNanos);
        handle(20_000, SMALL);
        capacity.noteArrival(1_000, 1_000L * SMALL, nowNanos);
        held.set(400);

        capacity.adapt(nowNanos + Duration.ofSeconds(5).toNanos());

        assertThat(capacity.free()).isEqualTo(PREFETCH - 400);
    }

    @Test
    void shouldKeepAPrefetchThatTheApplicationHasSet() {
        handle(20_000, SMALL);

        assertThat(capacity.free()).isEqualTo(PREFETCH);
    }

    @Test
    void shouldNotCountMessagesThatAreStillHeld() {
        capacity.growUpTo(capacity.grownMaxOfPartitions(12), nowNanos);
        capacity.noteArrival(3_000, 3_000L * SMALL, nowNanos);
        held.set(3_000);

        capacity.noteArrival(1, SMALL, HandlingRate.PERIOD.toNanos());

        assertThat(capacity.free()).isEqualTo(PREFETCH - 3_000);
    }

    @Test
    void shouldReturnToThePrefetchWithTheFirstMessageAfterAnIdleTime() {
        capacity.growUpTo(capacity.grownMaxOfPartitions(12), nowNanos);
        handle(20_000, SMALL);

        capacity.noteArrival(1, SMALL, nowNanos + Duration.ofSeconds(5).toNanos());

        assertThat(capacity.free()).isEqualTo(PREFETCH);
    }
}
