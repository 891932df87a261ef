package dev.natsbroker.broker.link;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReadSizeTest {
    private static final long QUICK_NANOS = 100_000;
    private static final long SLOW_NANOS = 2_000_000;

    private final ReadSize size = new ReadSize();

    private void serveFullReads(long nanos) {
        for (int read = 0; read < 10; read++) {
            size.served(size.bytes(), nanos, true);
        }
    }

    @Test
    void shouldGrowToItsLimitWhileFullReadsAreServedQuickly() {
        serveFullReads(QUICK_NANOS);

        assertThat(size.bytes()).isEqualTo(ReadSize.BYTES_MAX);
    }

    @Test
    void shouldNotGrowWhileReadsLeaveSpace() {
        size.served(size.bytes() - 1, QUICK_NANOS, true);

        assertThat(size.bytes()).isEqualTo(LoopContext.READ_SIZE);
    }

    @Test
    void shouldShrinkWhenOtherConnectionsWaitTooLong() {
        serveFullReads(QUICK_NANOS);
        serveFullReads(SLOW_NANOS);

        assertThat(size.bytes()).isEqualTo(LoopContext.READ_SIZE);
    }

    @Test
    void shouldShrinkAtOnceWhenAReceiverFallsBehind() {
        serveFullReads(QUICK_NANOS);
        size.served(size.bytes(), QUICK_NANOS, false);

        assertThat(size.bytes()).isEqualTo(LoopContext.READ_SIZE);
    }
}
