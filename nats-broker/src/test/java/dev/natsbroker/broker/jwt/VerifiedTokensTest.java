package dev.natsbroker.broker.jwt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.auth.NKey;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Test;

class VerifiedTokensTest {
    private static final NKey OPERATOR = NKey.generate(NKey.Type.OPERATOR, new Random(5));

    private final VerifiedTokens tokens = new VerifiedTokens();

    private static String operator(String name) {
        String signed = encode("{\"typ\":\"JWT\",\"alg\":\"ed25519-nkey\"}")
                + '.'
                + encode(
                        "{\"iss\":\"KEY\",\"sub\":\"KEY\",\"name\":\"NAME\",\"nats\":{\"type\":\"operator\",\"version\":2}}"
                                .replace("KEY", OPERATOR.publicKey())
                                .replace("NAME", name));
        return signed + '.' + encode(OPERATOR.sign(signed.getBytes(StandardCharsets.US_ASCII)));
    }

    private static String encode(String text) {
        return encode(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** The same object was checked once only. */
    @Test
    void shouldCheckATokenOnceAsLongAsItIsUsed() {
        // given
        String text = operator("shop");
        Token first = tokens.read(text, Token.Kind.OPERATOR);
        tokens.endPass();

        // when
        Token second = tokens.read(text, Token.Kind.OPERATOR);
        tokens.endPass();

        // then
        assertThat(second).isSameAs(first);
        tokens.endPass(); // nobody read it
        assertThat(tokens.read(text, Token.Kind.OPERATOR)).isNotSameAs(first).isEqualTo(first);
    }

    @Test
    void shouldCheckAgainWhatIsAskedForAsAnotherKind() {
        String text = operator("shop");
        tokens.read(text, Token.Kind.OPERATOR);
        tokens.endPass();

        assertThatThrownBy(() -> tokens.read(text, Token.Kind.ACCOUNT)).isInstanceOf(InvalidTokenException.class);
    }

    @Test
    void shouldRememberNoForgery() {
        String forged = operator("shop").split("\\.")[0]
                + '.'
                + operator("other").split("\\.")[1]
                + '.'
                + operator("shop").split("\\.")[2];

        for (int pass = 0; pass < 2; pass++) {
            assertThatThrownBy(() -> tokens.read(forged, Token.Kind.OPERATOR))
                    .isInstanceOf(InvalidTokenException.class);
            tokens.endPass();
        }
    }
}
