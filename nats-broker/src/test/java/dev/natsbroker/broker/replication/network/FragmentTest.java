package dev.natsbroker.broker.replication.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Servers of two releases run side by side in an upgrade: once these bytes are released, the next release has to speak them too. */
class FragmentTest {
    private static final Fragment HEAD = new Fragment("S1", 3, 4, 6, 5);
    private static final String AFTER_VERSION =
            "0002" + "5331" + "0000000000000003" + "00000004" + "00000006" + "00000005";

    private static Fragment read(String hex) {
        return Fragment.read(ByteBuffer.wrap(HexFormat.of().parseHex(hex)));
    }

    @Test
    void shouldKeepItsBytes() {
        assertThat(HexFormat.of().formatHex(HEAD.toBytes())).isEqualTo("03" + AFTER_VERSION);
        assertThat(read("03" + AFTER_VERSION)).isEqualTo(HEAD);
    }

    @Test
    void shouldNameAVersionThatItDoesNotSpeak() {
        assertThatThrownBy(() -> read("63" + AFTER_VERSION)).hasMessageContaining("its version is 99");
    }
}
