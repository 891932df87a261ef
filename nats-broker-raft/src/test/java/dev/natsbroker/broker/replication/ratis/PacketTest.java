package dev.natsbroker.broker.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.replication.ratis.Packet.Kind;
import java.util.List;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

class PacketTest {

    private static final RaftPeerId PEER = RaftPeerId.valueOf("a");

    @Test
    void shouldSendEachKindWithItsReleasedNumber() {
        List<Kind> released = List.of(
                Kind.APPEND,
                Kind.APPENDED,
                Kind.VOTE,
                Kind.VOTED,
                Kind.TAKE_OVER,
                Kind.BASE,
                Kind.JOIN,
                Kind.GENERATION);

        assertThat(released)
                .as("a kind is sent as its position in the enum: add a new one at the end, and remove none")
                .map(kind -> (int) Packet.head(kind, PEER, PEER, GenerationStamp.NONE)[0])
                .containsExactly(0, 1, 2, 3, 4, 5, 6, 7);
    }
}
