package dev.natsbroker.spring.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ByteTurnsTest {
    private final ByteTurns turns = new ByteTurns(10);

    @Test
    void shouldAdmitInOrderAndAnOversizedResponseAlone() {
        // given
        ByteTurns.Turn first = turns.take(() -> 4);
        ByteTurns.Turn oversized = turns.take(() -> 50);
        ByteTurns.Turn small = turns.take(() -> 1);
        assertThat(oversized.begun()).isNotDone();

        // when
        first.end(true);
        first.end(true);

        // then
        assertThat(oversized.begun()).isDone();
        assertThat(small.begun()).isNotDone();
        oversized.end(true);
        assertThat(small.begun()).isDone();
    }

    @Test
    void shouldReadTheSizeWhenTheTurnIsNext() {
        // given
        AtomicLong expected = new AtomicLong(10);
        ByteTurns.Turn first = turns.take(expected::get);
        turns.take(expected::get);
        ByteTurns.Turn third = turns.take(expected::get);

        // when
        expected.set(5);
        first.end(true);

        // then
        assertThat(third.begun()).isDone();
    }

    @Test
    void shouldAdmitTheNextWhenAWaitingTurnLeaves() {
        // given
        turns.take(() -> 5);
        ByteTurns.Turn leaving = turns.take(() -> 10);
        ByteTurns.Turn next = turns.take(() -> 5);

        // when
        leaving.end(false);

        // then
        assertThat(next.begun()).isDone();
    }

    @Test
    void shouldStopWaitingWhenNothingIsAnswered() {
        // given
        turns.take(() -> 5);

        // then
        assertThatIOException()
                .isThrownBy(() -> turns.await(() -> 10, Duration.ofMillis(1)))
                .withMessageContaining("no response");
        assertThat(turns.take(() -> 5).begun()).isDone();
    }
}
