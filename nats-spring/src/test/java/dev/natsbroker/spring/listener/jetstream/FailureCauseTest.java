package dev.natsbroker.spring.listener.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.listener.jetstream.deadletter.FailureCause;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class FailureCauseTest {
    private static String describe(Throwable failure) {
        return FailureCause.of(failure).description();
    }

    @Test
    void shouldNameTheRootCauseOnlyIfTheMessageDoesNot() {
        IOException root = new IOException("refused");

        assertThat(describe(root)).isEqualTo("refused");
        assertThat(describe(new IllegalStateException("x".repeat(400)))).hasSize(400);
        assertThat(describe(new IllegalStateException(""))).isEmpty();
        assertThat(describe(new IllegalStateException(root))).isEqualTo("java.io.IOException: refused");
        assertThat(describe(new IllegalStateException("no bill", new RuntimeException("no tax", root))))
                .isEqualTo("no bill; root cause: java.io.IOException: refused");
    }

    @Test
    void shouldLeaveOutTheLoginInAUrl() {
        IOException root = new IOException("no jdbc:postgresql://app:hunter2@db/x?ssl=true&password=hunter2&a=b");

        assertThat(describe(new IllegalStateException("no bill", root)))
                .isEqualTo(
                        "no bill; root cause: java.io.IOException: no jdbc:postgresql://db/x?ssl=true&password=***&a=b");
        assertThat(describe(new IllegalStateException(root))).doesNotContain("hunter2");
        assertThat(describe(new IllegalStateException("no order with key=7"))).isEqualTo("no order with key=7");
    }

    @Test
    void shouldShortenTheMessageRatherThanTheRootCause() {
        String text = describe(new IllegalStateException("x".repeat(5_000), new IOException("bad\r\nname ü")));

        assertThat(text).hasSize(500).endsWith("x...; root cause: java.io.IOException: bad name ?");
        assertThat(describe(new IllegalStateException("no bill", new IOException("y".repeat(5_000)))))
                .startsWith("no bill; root cause: java.io.IOException: yyy")
                .hasSizeLessThan(500);
    }

    @Test
    void shouldEndWithCausesThatFormACircle() {
        Exception first = new Exception("first");
        first.initCause(new Exception("second", first));

        assertThat(describe(first)).startsWith("first");
    }
}
