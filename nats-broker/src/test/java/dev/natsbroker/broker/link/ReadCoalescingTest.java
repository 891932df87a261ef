package dev.natsbroker.broker.link;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReadCoalescingTest {
    private static final long RUN_PAUSES = 10_000;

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

    @Test
    void shouldApplyALongerPauseToASlowerPeerWithLargerPackets() {
        assertThat(shareOfPauses(200_000, 6_000, 1_000)).isZero();
        assertThat(shareOfPauses(200_000, 6_000, 1_000, 1_000_000)).isGreaterThan(0.75);
    }

    @Test
    void shouldNotSlowAPeerThatWaitsByALongerPause() {
        assertThat(shareOfPauses(200_000, 1_000, 1, 1_000_000)).isLessThan(0.02);
    }

    private static double shareOfPauses(long gapNanos, int packetBytes, int window) {
        return shareOfPauses(gapNanos, packetBytes, window, 100_000);
    }

    /** The part of the time in which a peer is not read; it stops sending when {@code window} packets are unread. */
    private static double shareOfPauses(long gapNanos, int packetBytes, int window, long pauseNanos) {
        ReadCoalescing coalescing = new ReadCoalescing(0);
        long paused = 0;
        long pause = 0;
        long now = 0;
        while (now < RUN_PAUSES * pauseNanos) {
            now += pause + gapNanos;
            int packets = (int) Math.min(window, 1 + pause / gapNanos);
            pause = coalescing.countRead(packets * packetBytes, now, pauseNanos) ? pauseNanos : 0;
            paused += pause;
        }
        return (double) paused / now;
    }
}
