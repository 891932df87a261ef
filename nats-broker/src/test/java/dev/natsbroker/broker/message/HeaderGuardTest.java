package dev.natsbroker.broker.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class HeaderGuardTest {
    private static final HeaderGuard GUARD = HeaderGuard.of("Nats-Stream").andPrefixes("Nats-Dead-Letter-");

    static List<String> spellings() {
        return List.of(
                "Nats-Stream: x",
                "Nats-Stream:",
                "nats-STREAM:x",
                "Nats-Stream \t: x",
                " Nats-Stream: x",
                "\u0001Nats-Stream\u0000: x",
                "\u00a0Nats-Stream\u2003: x",
                "\nNats-Stream: x",
                "Nats-Stream\r\n: x",
                "Nats-Stream: x\r\n continued\r\nNats-Stream: y",
                "NATS-dead-letter-Sender: x");
    }

    @ParameterizedTest
    @MethodSource("spellings")
    void shouldRemoveEverySpellingOfAGuardedName(String line) {
        String block = "NATS/1.0\r\nA: 1\r\n" + line + "\r\nB: 2\r\n\r\n";

        assertThat(isClaimed(GUARD, block)).isTrue();
        assertThat(copy(GUARD, block)).isEqualTo("NATS/1.0\r\nA: 1\r\nB: 2\r\n");
    }

    @Test
    void shouldKeepAStrictBlockWithOtherNamesAsItIs() {
        String lines =
                "NATS/1.0 503 No: one\r\nNats-Stream-Source: a\r\nX-Nats-Stream:b\r\nA: Nats-Stream: c\r\nA:\r\nÄ b: ü\r\n";

        assertThat(isClaimed(GUARD, lines + "\r\n")).isFalse();
        assertThat(copy(GUARD, lines + "\r\n")).isEqualTo(lines);
    }

    @Test
    void shouldMakeNoHeaderOfWhatFollowsABareLineBreak() {
        String block = "NATS/1.0\r\nA: 1\nNats-Stream: x\rNats-Rollup: all\n\r\n\r\n";

        assertThat(isClaimed(GUARD, block)).isTrue();
        assertThat(copy(GUARD, block)).isEqualTo("NATS/1.0\r\nA: 1 Nats-Stream: x Nats-Rollup: all \r\n");
    }

    @Test
    void shouldDropLinesThatWouldHideTheFollowingOnes() {
        assertThat(copy(GUARD, "NATS/1.0\r\n\r\nA: 1\r\nno colon\r\n: 2\r\n\tB: 3\r\nC: 4"))
                .isEqualTo("NATS/1.0\r\nA: 1\r\nC: 4\r\n");
    }

    @Test
    void shouldReplaceAFirstLineThatIsNoVersion() {
        for (String first : List.of("Nats-Stream: x", "NATS/1.0\nNats-Stream: x", "NATS/1.0..Nats-Stream: x")) {
            assertThat(isClaimed(GUARD, first + "\r\n\r\n")).isTrue();
            assertThat(copy(GUARD, first + "\r\nA: 1\r\n\r\n")).isEqualTo("NATS/1.0\r\nA: 1\r\n");
        }
        assertThat(copy(GUARD, "")).isEqualTo("NATS/1.0\r\n");
    }

    @Test
    void shouldRemoveEveryLineThatMentionsTheSender() {
        String block = "NATS/1.0 200 Nats-Request-Info\r\nA: see NATS-request-info\r\nB: 2\r\n\r\n";

        assertThat(isClaimed(SenderHeader.GUARD, block)).isTrue();
        assertThat(copy(SenderHeader.GUARD, block)).isEqualTo("NATS/1.0\r\nB: 2\r\n");
    }

    private static boolean isClaimed(HeaderGuard guard, String block) {
        byte[] bytes = ("." + block + ".").getBytes(UTF_8);
        return guard.isClaimedIn(bytes, 1, bytes.length - 2);
    }

    private static String copy(HeaderGuard guard, String block) {
        byte[] bytes = ("." + block + ".").getBytes(UTF_8);
        byte[] copy = new byte[guard.linesLength(bytes, 1, bytes.length - 2)];
        assertThat(guard.copyLines(bytes, 1, bytes.length - 2, copy, 0)).isEqualTo(copy.length);
        return new String(copy, UTF_8);
    }
}
