package dev.natsbroker.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.junit.jupiter.api.Test;

class BufferLeakGuardTest {

    /** Fails if Netty was initialized before the guard, which would then pass every test. */
    @Test
    void shouldSeeABufferUntilItIsReleased() {
        ByteBuf buffer = ByteBufAllocator.DEFAULT.directBuffer(1);
        assertThat(BufferLeakGuard.seesUnreleased()).isTrue();

        buffer.release();

        assertThat(BufferLeakGuard.seesUnreleased()).isFalse();
    }
}
