package dev.natsbroker.broker.replication.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReassemblyTest {
    private final Reassembly reassembly = new Reassembly(8);

    private byte[] add(String from, int number, int total, int offset, String piece) {
        byte[] head = new Fragment(from, 1, number, total, offset).toBytes();
        ByteBuffer bytes =
                ByteBuffer.allocate(100).put(head).put(piece.getBytes(UTF_8)).flip();
        return reassembly.add(Fragment.read(bytes), bytes);
    }

    @Test
    void shouldNotJoinThePiecesOfTwoMessages() {
        add("a", 1, 4, 0, "ab");

        assertThat(add("a", 2, 4, 2, "CD")).isNull();
    }

    @Test
    void shouldDropTheOldestMessageWhenMemoryIsShort() {
        List.of("a", "b", "c").forEach(from -> add(from, 1, 4, 0, from + from));

        assertThat(add("a", 1, 4, 2, "..")).isNull();
        assertThat(add("b", 1, 4, 2, "..")).asString(UTF_8).isEqualTo("bb..");
    }

    @Test
    void shouldSayWhatIsWrongWithAPiece() {
        assertThatThrownBy(() -> add("a", 1, 9, 0, "ab")).hasMessage("it has 9 bytes, allowed are 8");
        assertThatThrownBy(() -> add("a", 1, 4, 3, "ab")).hasMessageContaining("does not fit");
        assertThatThrownBy(() -> Fragment.read(ByteBuffer.wrap(new byte[] {3}))).hasMessage("its header is truncated");
        assertThatThrownBy(() -> Fragment.read(ByteBuffer.wrap(new byte[] {1})))
                .hasMessage("its version is 1, this server speaks 3");
    }
}
