package dev.natsbroker.spring.callout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class XkeyTest {
    private static final String SEED = "SXANNYQ72K6ZCOB4VNNPPBZIE5WMHCLDGMDTOQNR5WUUYOD24GQ2R7KDDA";
    private static final byte[] TEXT = "who is it?".getBytes(StandardCharsets.UTF_8);

    private final Xkey service = Xkey.ofSeed(SEED);
    private final Xkey server = Xkey.create();

    /** The file has the public key of a nats-server 2.15.1 and what it has sent to the owner of the seed. */
    @Test
    void shouldReadWhatNatsServerEncrypts() throws Exception {
        String[] sent = resource().split("\n", 2);

        byte[] request = service.open(Base64.getMimeDecoder().decode(sent[1]), sent[0]);

        assertThat(SignedToken.read(request).map).containsKeys("iss", "nats");
    }

    private static String resource() throws IOException {
        try (InputStream file = XkeyTest.class.getResourceAsStream("/callout/encrypted-request.txt")) {
            return new String(Objects.requireNonNull(file).readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    @Test
    void shouldEncryptForTheOtherOnly() throws Exception {
        byte[] sealed = server.seal(TEXT, service.publicKey());

        assertThat(service.open(sealed, server.publicKey())).isEqualTo(TEXT);
        assertThat(new String(sealed, StandardCharsets.ISO_8859_1)).doesNotContain("who");
        assertThat(server.seal(TEXT, service.publicKey())).isNotEqualTo(sealed);
        assertThatThrownBy(() -> Xkey.create().open(sealed, server.publicKey()))
                .isInstanceOf(GeneralSecurityException.class);
        assertThatThrownBy(() -> service.open(sealed, Xkey.create().publicKey()))
                .isInstanceOf(GeneralSecurityException.class);
    }

    @Test
    void shouldNoticeAnyChange() {
        byte[] sealed = server.seal(TEXT, service.publicKey());

        for (int i = 0; i < sealed.length; i++) {
            byte[] changed = sealed.clone();
            changed[i] ^= 1;
            assertThatThrownBy(() -> service.open(changed, server.publicKey()))
                    .as("byte " + i)
                    .isInstanceOf(GeneralSecurityException.class);
        }
        assertThatThrownBy(() -> service.open(new byte[3], server.publicKey()))
                .isInstanceOf(GeneralSecurityException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "SX", "nonsense!", "SXBNNYQ72K6ZCOB4VNNPPBZIE5WMHCLDGMDTOQNR5WUUYOD24GQ2R7KDDA"})
    void shouldRefuseWhatIsNoSeed(String seed) {
        assertThatThrownBy(() -> CalloutFixture.ISSUER.withXkeySeed(seed))
                .hasMessageContaining("nk -gen curve")
                .hasNoCause();
        assertThatThrownBy(() -> CalloutFixture.ISSUER.withXkeySeed(CalloutFixture.SEED))
                .hasMessageContaining("begins with SX");
    }
}
