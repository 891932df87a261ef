package dev.natsbroker.broker.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The JDK signs and a library verifies, so each is the other's check. */
class Ed25519Test {
    private static final BigInteger GROUP_ORDER =
            BigInteger.ONE.shiftLeft(252).add(new BigInteger("27742317777372353535851937790883648493"));

    private final Random random = new Random(11);
    private final byte[] seed = bytes(32);
    private final byte[] key = Ed25519.publicKey(seed);
    private final byte[] data = bytes(8);
    private final byte[] signature = Ed25519.sign(seed, data);

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    @Test
    void shouldAcceptWhatTheJdkSigns() {
        for (int i = 0; i < 30; i++) {
            byte[] secret = bytes(32);
            byte[] text = bytes(i * 17);

            assertThat(Ed25519.verify(Ed25519.publicKey(secret), text, Ed25519.sign(secret, text)))
                    .isTrue();
        }
    }

    @Test
    void shouldRejectWhenAnyBitIsChanged() {
        for (byte[] part : List.of(key, data, signature)) {
            for (int bit = 0; bit < part.length * 8; bit++) {
                part[bit / 8] ^= (byte) (1 << (bit % 8));
                assertThat(Ed25519.verify(key, data, signature)).isFalse();
                part[bit / 8] ^= (byte) (1 << (bit % 8));
            }
        }
        assertThat(Ed25519.verify(key, data, signature)).isTrue();
    }

    @Test
    void shouldRejectSignaturesOfAnotherLengthOrOfZeros() {
        assertThat(List.of(new byte[0], new byte[64], Arrays.copyOf(signature, 63), Arrays.copyOf(signature, 65)))
                .noneMatch(wrong -> Ed25519.verify(key, data, wrong));
    }

    @Test
    void shouldRejectASignatureThatIsNotReduced() {
        BigInteger rest = GROUP_ORDER;
        for (int i = 32; i < 64; i++) {
            rest = rest.add(BigInteger.valueOf(signature[i] & 0xff));
            signature[i] = rest.byteValue();
            rest = rest.shiftRight(8);
        }

        assertThat(Ed25519.verify(key, data, signature)).isFalse();
    }

    @Test
    void shouldRejectAKeyThatIsNotReduced() {
        byte[] primePlusOne = new byte[32];
        Arrays.fill(primePlusOne, (byte) 0xff);
        primePlusOne[0] = (byte) 0xee;
        primePlusOne[31] = 0x7f;
        byte[] ofNeutralPoint = Arrays.copyOf(new byte[] {1}, 64);

        assertThat(Ed25519.verify(primePlusOne, data, ofNeutralPoint)).isFalse();
    }
}
