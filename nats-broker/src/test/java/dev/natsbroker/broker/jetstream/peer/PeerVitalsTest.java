package dev.natsbroker.broker.jetstream.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PeerVitalsTest {
    @Test
    void shouldPreferAnUnknownServerToAFailingDiskButNotToASlowOne() {
        PeerVitals slow = new PeerVitals(1_500, true, false, false, 1);
        PeerVitals failing = new PeerVitals(1, false, true, false, 1);

        assertThat(PeerVitals.UNKNOWN.canRelieve(failing)).isTrue();
        assertThat(PeerVitals.UNKNOWN.canRelieve(slow)).isFalse();
    }
}
