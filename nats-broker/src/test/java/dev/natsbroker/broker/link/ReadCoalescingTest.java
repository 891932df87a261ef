package dev.natsbroker.broker.link;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReadCoalescingTest {
    private static final long RUN_NANOS = 1_000_000_000;

    @Test
    void shouldTakeManyPacketsOfABusyPeerInOneRead() {
        assertThat(shareOfPauses(5_000, 50, 1_000)).isGreaterThan(0.85);
    }

    @Test
    void shouldNotSlowAPeerThatWaitsForAnswers() {
        assertThat(shareOfPauses(30_000, 50, 1)).isLessThan(0.02);
        assertThat(shareOfPauses(5_000, 50, 8)).isLessThan(0.02);
    }

    @Test
    void shouldNeverPauseAPeerThatSendsSeldomOrInLargePieces() {
        assertThat(shareOfPauses(60_000, 50, 1_000)).isZero();
        assertThat(shareOfPauses(20_000, 65_536, 1_000)).isZero();
    }

    /** The part of the time in which a peer is not read; it stops sending when {@code window} packets are unread. */
    private static double shareOfPauses(long gapNanos, int packetBytes, int window) {
        ReadCoalescing coalescing = new ReadCoalescing(0);
        long paused = 0;
        long pause = 0;
        long now = 0;
        while (now < RUN_NANOS) {
            now += pause + gapNanos;
            int packets = (int) Math.min(window, 1 + pause / gapNanos);
            pause = coalescing.countRead(packets * packetBytes, now) ? ReadCoalescing.PAUSE_NANOS : 0;
            paused += pause;
        }
        return (double) paused / now;
    }
}
