package dev.natsbroker.spring.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MessageKeysTest {
    @ParameterizedTest
    @CsvSource({
        "ann:1/a, ann:1/a",
        "' a b', %20a%20b",
        "50%, 50%25",
        "ö€\uD83D\uDE00, %C3%B6%E2%82%AC%F0%9F%98%80",
        "'', %"
    })
    void shouldPercentEncodeUtf8(String key, String encoded) {
        assertThat(MessageKeys.encode(key)).isEqualTo(encoded);
        assertThat(MessageKeys.decode(encoded)).isEqualTo(key);
    }

    @Test
    void shouldRestoreAnyText() {
        String units = "a%2 \t\r\n\0\u007F\u0080\u07FF\u0800\uFFFF\uD83D\uDE00";
        Random random = new Random(1);
        for (int i = 0; i < 2000; i++) {
            StringBuilder key = new StringBuilder();
            random.ints(random.nextInt(6), 0, units.length()).forEach(unit -> key.append(units.charAt(unit)));

            String encoded = MessageKeys.encode(key.toString());

            assertThat(encoded).matches("[!-~]+");
            assertThat(MessageKeys.decode(encoded)).isEqualTo(key.toString());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"50%", "%zz", "a%C3", "%B6", "%FF%BF%BF%BF", "a b"})
    void shouldReadAKeyThatAnotherClientHasNotEncoded(String key) {
        assertThat(MessageKeys.decode(key)).isEqualTo(key);
    }

    @Test
    void shouldRefuseOrHashAKeyThatNoStreamWouldStore() {
        String key = "k".repeat(70_000);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> MessageKeys.encode(key))
                .withMessageContaining("70000 bytes");
        assertThat(MessageKeys.encodeOrHash(key)).hasSize(71).isNotEqualTo(MessageKeys.encodeOrHash(key + "k"));
    }
}
