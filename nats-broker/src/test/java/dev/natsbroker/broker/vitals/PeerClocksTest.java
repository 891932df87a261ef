package dev.natsbroker.broker.vitals;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ManualClock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerClocksTest {
    private static final Instant START = Instant.parse("2026-01-02T00:00:00Z");
    private static final int HOUR = 3600;

    private final ManualClock machine = new ManualClock(START);
    private final AgreedClock agreed = new AgreedClock(new PausingClock());
    private final PeerClocks clocks = new PeerClocks("a", agreed, machine::nanoTime);
    private int readingsUntilPause;

    private Instant trueTime() {
        return START.plusNanos(machine.nanoTime());
    }

    private void hear(String server, int secondsAhead, boolean isAgreed) {
        long millis = trueTime().plusSeconds(secondsAhead).toEpochMilli();
        clocks.heard(server, millis, isAgreed ? millis : 0);
        clocks.review(Set.of("a", "b", "c"), any -> true);
    }

    private void hearForAWhile(int secondsAhead, String... servers) {
        for (int beat = 0; beat < 40; beat++) {
            machine.advance(Duration.ofMillis(500));
            List.of(servers).forEach(server -> hear(server, secondsAhead, true));
        }
    }

    @Test
    void shouldHideAJumpFromItsFirstReadingUntilItIsUndone() {
        hearForAWhile(0, "b", "c");

        machine.setBy(Duration.ofHours(1));
        assertThat(agreed.now()).isEqualTo(trueTime());
        hearForAWhile(0, "b"); // the third server is down
        assertThat(clocks.offsets().wrong()).isEqualTo(Map.of("a", Duration.ofHours(1)));

        machine.setBy(Duration.ofHours(-1));
        assertThat(agreed.now()).isEqualTo(trueTime());
        hear("b", 0, true);
        assertThat(clocks.offsets().wrong()).isEmpty();
    }

    @Test
    void shouldFollowClocksThatAreAllSetBack() {
        hearForAWhile(0, "b", "c");

        machine.setBy(Duration.ofHours(-1));
        hearForAWhile(-HOUR, "b", "c");

        assertThat(agreed.now()).isEqualTo(machine.now());
        assertThat(clocks.offsets().wrong()).isEmpty();
    }

    @Test
    void shouldIgnoreHeartbeatsThatHaveWaitedDuringAPause() {
        hearForAWhile(0, "b", "c");
        machine.advance(Duration.ofSeconds(60));

        for (int age = 60; age > 0; age--) {
            hear("b", -age, true);
            hear("c", -age, true);

            assertThat(agreed.now()).isEqualTo(trueTime());
        }
    }

    @Test
    void shouldStartWithTheTimeOfAServerThatHasHadAMajority() {
        hear("b", HOUR, true);

        assertThat(agreed.now()).isEqualTo(trueTime().plusSeconds(HOUR));
    }

    @Test
    void shouldTakeTheEarliestTimeIfNobodyKnows() {
        hear("b", HOUR, false);
        assertThat(agreed.now()).isEqualTo(trueTime());

        hear("c", -HOUR, false);
        assertThat(agreed.now()).isEqualTo(trueTime().minusSeconds(HOUR));
        assertThat(clocks.offsets().hasMajority()).isFalse();
    }

    @Test
    void shouldNotTrustItsClockBecauseItKnewOfNoOtherServer() {
        machine.setBy(Duration.ofHours(1));
        clocks.review(Set.of("a"), any -> true);
        assertThat(agreed.now()).isEqualTo(machine.now());

        hear("b", 0, true);

        assertThat(agreed.now()).isEqualTo(trueTime());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void shouldKeepTheTimeIfItIsPausedBetweenTwoReadings(int reading) {
        hearForAWhile(0, "b", "c");

        readingsUntilPause = reading;
        clocks.review(Set.of("a", "b", "c"), any -> true);

        assertThat(agreed.correctionNanos()).isZero();
    }

    private final class PausingClock implements BrokerClock {
        @Override
        public long nanoTime() {
            if (--readingsUntilPause == 0) {
                machine.advance(Duration.ofHours(1));
            }
            return machine.nanoTime();
        }

        @Override
        public Instant now() {
            return machine.now();
        }
    }
}
