package dev.natsbroker.broker.jetstream.journal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CommitSizeTest {

    private final CommitSize size = new CommitSize();

    @Test
    void shouldFollowTheLoadButNoSingleCommit() {
        commit(20, CommitSize.LARGE_BYTES / 4);
        commit(1, 2 * CommitSize.LARGE_BYTES);
        assertThat(size.isSmall()).isTrue();

        commit(20, 2 * CommitSize.LARGE_BYTES);
        commit(1, 100);
        assertThat(size.isSmall()).isFalse();

        commit(20, 100);
        assertThat(size.isSmall()).isTrue();
    }

    private void commit(int times, int bytes) {
        for (int i = 0; i < times; i++) {
            size.committed(bytes);
        }
    }
}
