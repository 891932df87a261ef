package dev.natsbroker.broker.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.replication.CommittedBlocks;
import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.log.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A block of several entries, between which Ratis may append a configuration. */
class ProposalTest {

    private static final long TERM = 2;

    private final List<Entry> log = new ArrayList<>(List.of(members(0)));

    private static Entry members(long index) {
        return new Entry(TERM, index, Entry.MEMBERS, ByteBuffer.allocate(0));
    }

    /** Does what Ratis does with a write. */
    private boolean write(Proposal proposal) {
        Blocks.Part part = proposal.nextPart();
        boolean isAdmitted = proposal.admitAt(log.size());
        if (isAdmitted) {
            log.add(new Entry(TERM, log.size(), part.tag(), part.data()));
        }
        return isAdmitted;
    }

    @Test
    void shouldWriteABlockAgainThatAConfigurationHasInterrupted() throws IOException {
        byte[] block = new byte[2 * Entry.BYTES_MAX];
        new Random(1).nextBytes(block);
        Proposal proposal = new Proposal(TERM, block);
        assertThat(write(proposal)).isTrue();

        log.add(members(log.size()));

        assertThat(write(proposal)).isFalse();
        while (!proposal.isAppended()) {
            assertThat(write(proposal)).isTrue();
        }
        CommittedBlocks read = Blocks.read(
                (from, to, bytesMax) -> List.of(log.get((int) from)),
                LogPosition.START,
                log.size() - 1,
                Integer.MAX_VALUE);
        assertThat(read.blocks()).containsExactly(ByteBuffer.wrap(block));
    }
}
