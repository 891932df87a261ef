package dev.natsbroker.spring.listener.jetstream.source;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PullSharesTest {
    @ParameterizedTest(name = "a prefetch of {0} and a max ack pending of {1}: {2}")
    @CsvSource({"100, 1000, 100", "500, 10, 500", "6000, 1000, 500", "6000, 2000, 1000", "6000, -1, 1500"})
    void shouldLeavePlacesForTheOtherPartitions(int prefetch, long maxAckPending, int largest) {
        PullShares shares = new PullShares(new Capacity(prefetch, 1, 0, new AtomicInteger(), null));
        PullShares.Share share = shares.newShare(() -> {}, maxAckPending);

        for (int request = 0; request < 20; request++) {
            int batch = share.take(false);
            share.requested(batch);
            share.received(batch);
            share.endRequest();
        }

        assertThat(share.take(false)).isEqualTo(largest);
    }
}
