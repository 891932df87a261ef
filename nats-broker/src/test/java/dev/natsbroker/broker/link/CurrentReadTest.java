package dev.natsbroker.broker.link;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CurrentReadTest {
    private static final String PAYLOAD = "0123456789".repeat(Gaps.BYTES_MIN / 10 + 1);

    private final CurrentRead read = new CurrentRead();
    private final ByteBuf buffer = Unpooled.directBuffer();
    private final Chunk chunk = Chunk.allocate(UnpooledByteBufAllocator.DEFAULT, Chunk.LARGE_CAPACITY);

    @AfterEach
    void release() {
        buffer.release();
        Chunk.release(chunk);
    }

    @Test
    void shouldFillTheGapsThatAreLeftBeforeTheBufferIsReadIntoAgain() {
        buffer.writeZero(LoopContext.READ_SIZE + 3).writeCharSequence(PAYLOAD, US_ASCII);
        read.begin(buffer);
        read.nextPiece(buffer);
        read.nextPiece(buffer);
        chunk.put('<');
        assertThat(read.lend(chunk, read.piece(), 3, PAYLOAD.length())).isTrue();
        chunk.put('>');

        read.end();
        buffer.setZero(0, buffer.capacity());

        assertThat(chunk.take().toString(US_ASCII)).isEqualTo("<" + PAYLOAD + ">");
    }

    @Test
    void shouldKeepTheRestOfAGapThatASocketHasTakenInPart() {
        buffer.writeCharSequence(PAYLOAD, US_ASCII);
        read.begin(buffer);
        read.lend(chunk, read.piece(), 0, read.nextPiece(buffer));

        chunk.dropFirst(7);

        assertThat(chunk.take().toString(US_ASCII)).isEqualTo(PAYLOAD.substring(7));
    }

    @Test
    void shouldLendOnlyTheBytesOfAReadThatIsBeingServed() {
        buffer.writeCharSequence(PAYLOAD, US_ASCII);
        read.begin(buffer);
        int length = read.nextPiece(buffer);

        assertThat(read.lend(chunk, read.piece().clone(), 0, length)).isFalse();
        read.end();
        assertThat(read.lend(chunk, read.piece(), 0, length)).isFalse();
    }
}
