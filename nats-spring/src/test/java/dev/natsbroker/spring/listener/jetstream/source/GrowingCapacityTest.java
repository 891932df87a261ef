package dev.natsbroker.spring.listener.jetstream.source;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The default prefetch over time, for a listener that receives all that it may hold, and finishes it before it asks again. */
class GrowingCapacityTest {
    private static final int PREFETCH = 500;
    private static final int SMALL = 128;
    private static final Duration FAST = Duration.ofNanos(1_000);
    private static final Duration SLOW = Duration.ofMillis(400);

    private final AtomicInteger held = new AtomicInteger();
    private final LongAdder finished = new LongAdder();
    private final Capacity capacity = capacityOf(1);
    private long nowNanos;

    private Capacity capacityOf(int threads) {
        Capacity created = new Capacity(PREFETCH, threads, 0, held, new HandlingRate(finished, nowNanos));
        created.setMaxAckPending(1_000);
        return created;
    }

    private void receive(int messages) {
        capacity.noteArrival(messages, (long) messages * SMALL, nowNanos);
        held.addAndGet(messages);
    }

    private void finish(int messages, Duration time) {
        finished.add(messages);
        held.addAndGet(-messages);
        nowNanos += time.toNanos();
        capacity.adapt(nowNanos);
    }

    private void tickFor(Duration time) {
        for (long second = 0; second < time.toSeconds(); second++) {
            finish(0, Duration.ofSeconds(1));
        }
    }

    private void work(int requests, Duration roundTrip, Duration perMessage) {
        for (int request = 0; request < requests; request++) {
            nowNanos += roundTrip.toNanos();
            receive(capacity.free());
            while (held.get() > 0) {
                finish(1, perMessage);
            }
        }
    }

    @ParameterizedTest(name = "{0} µs for a message, a round trip of {1} ms: {2}")
    @CsvSource({
        "1, 0, 900",
        "1, 80, 900",
        "1, 2000, 900",
        "10000, 0, 100",
        "10000, 80, 100",
        "400000, 80, 2",
        "5000000, 0, 1"
    })
    void shouldReachASecondOfWorkWithinElevenRequestsAtAnyDistance(long micros, long roundTrip, int expected) {
        work(11, Duration.ofMillis(roundTrip), Duration.ofNanos(micros * 1_000));

        assertThat(capacity.limit()).isEqualTo(expected);
    }

    @Test
    void shouldNotTakeABacklogBecauseItsFirstMessagesWereQuick() {
        work(3, Duration.ZERO, FAST);

        assertThat(capacity.limit()).isEqualTo(4);
    }

    @Test
    void shouldShrinkWithinTwoSecondsOfBecomingSlow() {
        work(20, Duration.ZERO, FAST);
        receive(900);

        for (int job = 0; job < 6; job++) {
            finish(1, SLOW);
        }

        assertThat(capacity.limit()).isEqualTo(2);
    }

    @Test
    void shouldKeepItsSizeWhileTheStreamIsIdle() {
        work(20, Duration.ZERO, FAST);

        tickFor(Duration.ofMinutes(10));
        receive(1);

        assertThat(capacity.limit()).isEqualTo(900);
    }

    @Test
    void shouldShrinkWhileACallLastsAndRecoverAfterwards() {
        work(20, Duration.ZERO, FAST);
        receive(1);

        tickFor(Duration.ofMinutes(10));
        assertThat(capacity.limit()).isOne();

        finish(1, FAST);
        work(11, Duration.ZERO, FAST);
        assertThat(capacity.limit()).isEqualTo(900);
    }

    @Test
    void shouldCountMessagesThatAreAcknowledgedTogetherAgainstAllTheirTime() {
        receive(100);

        tickFor(SLOW.multipliedBy(100));
        finish(100, Duration.ZERO);

        assertThat(capacity.limit()).isEqualTo(2);
    }

    @Test
    void shouldNotCountMessagesThatItHasReturnedToTheServer() {
        receive(100);

        held.set(0);
        capacity.adapt(nowNanos);

        assertThat(capacity.limit()).isOne();
    }

    @Test
    void shouldRequestAMessageAsSoonAsOneThreadHasNone() {
        assertThat(capacityOf(8).threshold()).isOne();
    }

    @Test
    void shouldKeepAPrefetchThatTheApplicationHasSet() {
        Capacity set = new Capacity(PREFETCH, 1, 0, held, null);
        set.setMaxAckPending(100);

        set.noteArrival(1, SMALL, Duration.ofMinutes(1).toNanos());

        assertThat(set.free()).isEqualTo(PREFETCH);
    }
}
