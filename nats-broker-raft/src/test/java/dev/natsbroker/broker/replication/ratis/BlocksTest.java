package dev.natsbroker.broker.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.replication.CommittedBlocks;
import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.log.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BlocksTest {
    private final List<Entry> log = new ArrayList<>(entries(1, 0, new byte[2 * Entry.BYTES_MAX + 1]));

    private static List<Entry> entries(long term, long firstIndex, byte[] block) {
        List<Entry> entries = new ArrayList<>();
        for (Blocks.Part part : Blocks.split(block)) {
            entries.add(new Entry(term, firstIndex + entries.size(), part.tag(), part.data()));
        }
        return entries;
    }

    private CommittedBlocks read(long committed) throws IOException {
        return Blocks.read((from, to, bytesMax) -> List.of(log.get((int) from)), LogPosition.START, committed, 1);
    }

    @Test
    void shouldHoldBackABlockUntilItIsWhole() throws IOException {
        assertThat(read(1)).isEqualTo(new CommittedBlocks(List.of(), LogPosition.START));
        assertThat(read(2).blocks()).extracting(ByteBuffer::remaining).containsExactly(2 * Entry.BYTES_MAX + 1);
    }

    @Test
    void shouldSkipABlockThatItsTermDidNotComplete() throws IOException {
        log.set(2, new Entry(2, 2, Entry.MEMBERS, ByteBuffer.allocate(0)));
        log.addAll(entries(2, 3, new byte[5]));

        assertThat(read(2)).isEqualTo(new CommittedBlocks(List.of(), new LogPosition(2, 2)));
        assertThat(read(3).blocks()).extracting(ByteBuffer::remaining).containsExactly(5);
    }
}
