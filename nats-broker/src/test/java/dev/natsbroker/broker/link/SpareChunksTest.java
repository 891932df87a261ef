package dev.natsbroker.broker.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class SpareChunksTest {
    private final SpareChunks spares = new SpareChunks(UnpooledByteBufAllocator.DEFAULT, Chunk.LARGE_CAPACITY);
    private final Chunk chunk = spares.take(Chunk.SMALL_CAPACITY);

    @Test
    void shouldUseAChunkAgainThatTheSocketHasSent() {
        chunk.put('a');
        chunk.lend().release();

        spares.takeBack(chunk);

        assertThat(spares.take(Chunk.SMALL_CAPACITY)).isSameAs(chunk);
        assertThat(chunk.length()).isZero();
        Chunk.release(chunk);
    }

    @Test
    void shouldLeaveAChunkToTheSocketThatStillHoldsIt() {
        chunk.put('a');
        ByteBuf unsent = chunk.lend();

        spares.takeBack(chunk);
        Chunk next = spares.take(Chunk.SMALL_CAPACITY);
        next.put('b');

        assertThat(unsent.toString(StandardCharsets.US_ASCII)).isEqualTo("a");
        assertThat(unsent.release()).isTrue();
        Chunk.release(next);
    }

    @Test
    void shouldUseAChunkAgainThatTheSocketHasSentLater() {
        chunk.put('a');
        ByteBuf unsent = chunk.lend();
        spares.takeBack(chunk);

        unsent.release();

        assertThat(spares.take(Chunk.SMALL_CAPACITY)).isSameAs(chunk);
        assertThat(chunk.length()).isZero();
        Chunk.release(chunk);
    }

    @Test
    void shouldFreeLargeChunksBeyondItsLimit() {
        Chunk kept = spares.take(Chunk.LARGE_CAPACITY);
        Chunk surplus = spares.take(Chunk.LARGE_CAPACITY);

        List.of(chunk, kept, surplus).forEach(spares::takeBack);

        assertThat(kept.take().refCnt()).isOne();
        assertThat(surplus.take().refCnt()).isZero();
        spares.discard();
    }
}
