package dev.natsbroker.broker.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class GenerationStampTest {
    private static ByteBuffer bytesOf(GenerationStamp stamp) {
        ByteBuffer bytes = ByteBuffer.allocate(GenerationStamp.BYTES);
        stamp.write(bytes);
        return bytes.flip();
    }

    @Test
    void shouldReadWhatWasWritten() {
        assertThat(GenerationStamp.read(bytesOf(new GenerationStamp(7, 9)))).isEqualTo(new GenerationStamp(7, 9));
    }

    @Test
    void shouldBelieveNoStampWithAWrongBit() {
        for (int bit = 0; bit < GenerationStamp.BYTES * Byte.SIZE; bit++) {
            ByteBuffer bytes = bytesOf(new GenerationStamp(7, 9));
            int at = bit / Byte.SIZE;
            bytes.put(at, (byte) (bytes.get(at) ^ (1 << (bit % Byte.SIZE))));

            assertThatIllegalArgumentException().isThrownBy(() -> GenerationStamp.read(bytes));
        }
    }
}
