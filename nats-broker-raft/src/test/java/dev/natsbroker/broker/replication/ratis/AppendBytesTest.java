package dev.natsbroker.broker.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.Parts;
import dev.natsbroker.broker.replication.log.Entry;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Servers of two releases run side by side in an upgrade: other bytes need another version in {@code Fragment}, which has the rule for that. */
class AppendBytesTest {

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex.replaceAll("\\s", "")));
    }

    @Test
    void shouldKeepTheBytesOfARequest() {
        AppendEntries request = new AppendEntries(
                9,
                2,
                5,
                3,
                new LogPosition(8, 6),
                new LogPosition(7, 4),
                true,
                List.of(new Entry(9, 7, 10, bytes("cafe"))));
        ByteBuffer pinned = bytes("""
                0000000000000009 0000000000000002 0000000000000005 0000000000000003
                0000000000000008 0000000000000006 0000000000000007 0000000000000004 01
                0000000000000009 0000000a 00000002 cafe
                """);

        assertThat(Parts.join(request.toParts())).isEqualTo(pinned.array()).hasSize(request.length());
        assertThat(AppendEntries.read(pinned)).isEqualTo(request);
    }

    @Test
    void shouldKeepTheBytesOfAnAnswer() {
        AppendReply answer = new AppendReply(8, 2, 9, true, 7, 5, 3, 4);
        ByteBuffer pinned = bytes("""
                0000000000000008 0000000000000002 0000000000000009 01
                0000000000000007 0000000000000005 0000000000000003 0000000000000004
                """);

        assertThat(answer.toBytes()).isEqualTo(pinned.array());
        assertThat(AppendReply.read(pinned)).isEqualTo(answer);
    }
}
