package dev.natsbroker.broker.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class StampTest {
    private static ByteBuffer bytesOf(Stamp stamp) {
        ByteBuffer bytes = ByteBuffer.allocate(Stamp.BYTES);
        stamp.write(bytes);
        return bytes.flip();
    }

    @Test
    void shouldReadWhatWasWritten() {
        assertThat(Stamp.read(bytesOf(new Stamp(7, 9)))).isEqualTo(new Stamp(7, 9));
    }

    @Test
    void shouldBelieveNoStampWithAWrongBit() {
        for (int bit = 0; bit < Stamp.BYTES * Byte.SIZE; bit++) {
            ByteBuffer bytes = bytesOf(new Stamp(7, 9));
            int at = bit / Byte.SIZE;
            bytes.put(at, (byte) (bytes.get(at) ^ (1 << (bit % Byte.SIZE))));

            assertThatIllegalArgumentException().isThrownBy(() -> Stamp.read(bytes));
        }
    }
}
