package dev.natsbroker.broker.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CurveKeyTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final Random RANDOM = new Random(3);
    private static final byte[] MESSAGE = "hello".getBytes(StandardCharsets.UTF_8);

    private final CurveKey alice = CurveKey.generate(RANDOM);
    private final CurveKey bob = CurveKey.generate(RANDOM);

    /** The example of "Cryptography in NaCl", https://cr.yp.to/highspeed/naclcrypto-20090310.pdf. */
    @Test
    void shouldSealAsNaclDoes() {
        // given
        CurveKey first = key("77076d0a7318a57d3c16c17251b26645df4c2f87ebc0992ab177fba51db92c2a");
        CurveKey second = key("5dab087e624a8a4b79e17f8b83800ee66f3bb1292618b6fd1c2f8b27ff88e0eb");
        byte[] nonce = HEX.parseHex("69696ee955b62b73cd62bda875fc73d68219e0036b7a0b37");
        byte[] message = HEX.parseHex("be075fc53c81f2d5cf141316ebeb0c7b5228c52a4c62cbd44b66849b64244ffc"
                + "e5ecbaaf33bd751a1ac728d45e6c61296cdc3c01233561f41db66cce314adb31"
                + "0e3be8250c46f06dceea3a7fa1348057e2f6556ad6b1318a024a838f21af1fde"
                + "048977eb48f59ffd4924ca1c60902e52f0a089bc76897040e082f93776384864"
                + "5e0705");

        // when
        byte[] sealed = first.seal(message, second.publicKey(), nonce.clone());

        // then
        assertThat(HEX.formatHex(sealed))
                .isEqualTo(HEX.formatHex("xkv1".getBytes(StandardCharsets.US_ASCII))
                        + HEX.formatHex(nonce)
                        + "f3ffc7703f9400e52a7dfb4b3d3305d98e993b9f48681273c29650ba32fc76ce"
                        + "48332ea7164d96a4476fb8c531a1186ac0dfc17c98dce87b4da7f011ec48c972"
                        + "71d2c20f9b928fe2270d6fb863d51738b48eeee314a7cc8ab932164548e526ae"
                        + "90224368517acfeabd6bb3732bc0e9da99832b61ca01b6de56244a9e88d5f9b3"
                        + "7973f622a43d14a6599b1f654cb45a74e355a5");
        assertThat(second.open(sealed, first.publicKey())).isEqualTo(message);
    }

    private static CurveKey key(String secret) {
        return CurveKey.of(HEX.parseHex(secret), RANDOM);
    }

    @Test
    void shouldHaveAPublicKeyInTheFormOfNkeys() {
        assertThat(NKey.isPublicKey(NKey.Type.CURVE, alice.publicKey())).isTrue();
    }

    @Test
    void shouldOpenOnlyWhatTheSenderHasSealedForIt() {
        byte[] sealed = alice.seal(MESSAGE, bob.publicKey());

        assertThat(bob.open(sealed, alice.publicKey())).isEqualTo(MESSAGE);
        assertThat(bob.open(sealed, CurveKey.generate(RANDOM).publicKey())).isNull();
        assertThat(CurveKey.generate(RANDOM).open(sealed, alice.publicKey())).isNull();
    }

    @Test
    void shouldNoticeAnyChange() {
        byte[] sealed = alice.seal(MESSAGE, bob.publicKey());

        for (int i = 0; i < sealed.length; i++) {
            byte[] changed = sealed.clone();
            changed[i] ^= 1;
            assertThat(bob.open(changed, alice.publicKey())).as("byte %s", i).isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4, 27, 28, 43, 44})
    void shouldNotOpenWhatIsTooShort(int length) {
        byte[] sealed = alice.seal(MESSAGE, bob.publicKey());

        assertThat(bob.open(Arrays.copyOf(sealed, length), alice.publicKey())).isNull();
    }

    @Test
    void shouldNeverSealTwiceAlike() {
        assertThat(alice.seal(MESSAGE, bob.publicKey())).isNotEqualTo(alice.seal(MESSAGE, bob.publicKey()));
    }

    @Test
    void shouldRejectKeysThatNobodyCanHave() {
        String zero = NKey.ofPublicBytes(NKey.Type.CURVE, new byte[32]).publicKey();
        String user = NKey.randomPublicKey(NKey.Type.USER, RANDOM);

        assertThatThrownBy(() -> alice.seal(MESSAGE, zero)).isInstanceOf(InvalidNKeyException.class);
        assertThatThrownBy(() -> alice.seal(MESSAGE, user)).hasMessageContaining("expected the prefix X");
    }
}
