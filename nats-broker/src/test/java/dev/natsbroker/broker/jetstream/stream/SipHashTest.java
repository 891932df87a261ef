package dev.natsbroker.broker.jetstream.stream;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The vectors of the reference implementation: the key is the bytes 0 to 15, and the message the first of them. */
class SipHashTest {
    private static final byte[] COUNTING = HexFormat.of().parseHex("000102030405060708090a0b0c0d0e0f");

    @ParameterizedTest
    @CsvSource({
        "0,726fdb47dd0e0e31",
        "1,74f839c593dc67fd",
        "8,93f5f5799a932462",
        "15,a129ca6149be45e5",
        "16,3f2acc7f57c29bdb"
    })
    void shouldHashBytes(int length, String hash) {
        assertThat(new SipHash().of(COUNTING, 0, COUNTING, 0, length)).isEqualTo(HexFormat.fromHexDigitsToLong(hash));
    }

    @Test
    void shouldHashTwoWords() {
        long low = 0x0706050403020100L;
        long high = 0x0f0e0d0c0b0a0908L;

        assertThat(new SipHash().of(low, high, low, high)).isEqualTo(0x3f2acc7f57c29bdbL);
    }
}
