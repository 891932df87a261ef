package dev.natsbroker.spring.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ByteTurnsTest {
    private record Named(String name) implements ByteTurns.Party {}

    private final ByteTurns.Party party = new Named("a");
    private final ByteTurns turns = new ByteTurns(12, 10);

    @Test
    void shouldServeThePartyWithTheFewestBytesFirst() {
        ByteTurns.Turn first = turns.take(party, () -> 5);
        turns.take(party, () -> 5);
        ByteTurns.Turn beyondItsShare = turns.take(party, () -> 1);
        ByteTurns.Turn inTheReserve = turns.take(new Named("b"), () -> 3);
        ByteTurns.Turn last = turns.take(new Named("c"), () -> 4);
        assertThat(inTheReserve.begun()).isDone();
        assertThat(turns.waiting()).isEqualTo(2);

        first.end(true);

        assertThat(last.begun()).isDone();
        assertThat(beyondItsShare.begun()).isNotDone();
    }

    @Test
    void shouldAdmitInOrderAndAnOversizedResponseAlone() {
        // given
        ByteTurns.Turn first = turns.take(party, () -> 4);
        ByteTurns.Turn oversized = turns.take(party, () -> 50);
        ByteTurns.Turn small = turns.take(party, () -> 1);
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
        ByteTurns.Turn first = turns.take(party, expected::get);
        turns.take(party, expected::get);
        ByteTurns.Turn third = turns.take(party, expected::get);

        // when
        expected.set(5);
        first.end(true);

        // then
        assertThat(third.begun()).isDone();
    }

    @Test
    void shouldAdmitTheNextWhenAWaitingTurnLeaves() {
        // given
        turns.take(party, () -> 5);
        ByteTurns.Turn leaving = turns.take(party, () -> 10);
        ByteTurns.Turn next = turns.take(party, () -> 5);

        // when
        leaving.end(false);

        // then
        assertThat(next.begun()).isDone();
    }

    @Test
    void shouldStopWaitingWhenNothingIsAnswered() {
        // given
        turns.take(party, () -> 5);

        // then
        assertThatIOException()
                .isThrownBy(() -> turns.await(party, () -> 10, Duration.ofMillis(1)))
                .withMessageContaining("no response");
        assertThat(turns.take(party, () -> 5).begun()).isDone();
    }
}
