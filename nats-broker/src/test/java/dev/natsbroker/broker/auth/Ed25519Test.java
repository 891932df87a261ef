package dev.natsbroker.broker.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The signatures of NKeys. A library makes and verifies them, and the JDK is its check. */
class Ed25519Test {
    private static final BigInteger GROUP_ORDER =
            BigInteger.ONE.shiftLeft(252).add(new BigInteger("27742317777372353535851937790883648493"));

    private final Random random = new Random(11);
    private final NKey pair = NKey.generate(NKey.Type.USER, random);
    private final byte[] key = pair.publicBytes();
    private final byte[] data = bytes(8);
    private final byte[] signature = pair.sign(data);

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static boolean verify(byte[] key, byte[] data, byte[] signature) {
        return NKey.ofPublicBytes(NKey.Type.USER, key).verify(data, signature);
    }

    @Test
    void shouldSignAsTheJdkDoesAndAcceptThat() throws GeneralSecurityException {
        for (int i = 0; i < 30; i++) {
            byte[] seed = new byte[32];
            new Random(i).nextBytes(seed);
            NKey own = NKey.generate(NKey.Type.USER, new Random(i));
            byte[] text = bytes(i * 17);
            Signature jdk = Signature.getInstance("Ed25519");
            jdk.initSign(KeyFactory.getInstance("Ed25519")
                    .generatePrivate(new EdECPrivateKeySpec(NamedParameterSpec.ED25519, seed)));
            jdk.update(text);
            byte[] signed = jdk.sign();

            assertThat(own.sign(text)).isEqualTo(signed);
            assertThat(verify(own.publicBytes(), text, signed)).isTrue();
        }
    }

    @Test
    void shouldRejectWhenAnyBitIsChanged() {
        for (byte[] part : List.of(key, data, signature)) {
            for (int bit = 0; bit < part.length * 8; bit++) {
                part[bit / 8] ^= (byte) (1 << (bit % 8));
                assertThat(verify(key, data, signature)).isFalse();
                part[bit / 8] ^= (byte) (1 << (bit % 8));
            }
        }
        assertThat(verify(key, data, signature)).isTrue();
    }

    @Test
    void shouldRejectSignaturesOfAnotherLengthOrOfZeros() {
        assertThat(List.of(new byte[0], new byte[64], Arrays.copyOf(signature, 63), Arrays.copyOf(signature, 65)))
                .noneMatch(wrong -> verify(key, data, wrong));
    }

    @Test
    void shouldRejectASignatureThatIsNotReduced() {
        BigInteger rest = GROUP_ORDER;
        for (int i = 32; i < 64; i++) {
            rest = rest.add(BigInteger.valueOf(signature[i] & 0xff));
            signature[i] = rest.byteValue();
            rest = rest.shiftRight(8);
        }

        assertThat(verify(key, data, signature)).isFalse();
    }

    @Test
    void shouldRejectAKeyThatIsNotReduced() {
        byte[] primePlusOne = new byte[32];
        Arrays.fill(primePlusOne, (byte) 0xff);
        primePlusOne[0] = (byte) 0xee;
        primePlusOne[31] = 0x7f;
        byte[] ofNeutralPoint = Arrays.copyOf(new byte[] {1}, 64);

        assertThat(verify(primePlusOne, data, ofNeutralPoint)).isFalse();
    }
}
