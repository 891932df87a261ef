package dev.natsbroker.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.Logger;

class OneLineLoggerTest {
    private static final Logger log = OneLineLogger.of(OneLineLoggerTest.class);

    @RegisterExtension
    final LogCapture logged = new LogCapture();

    @Test
    void shouldLeaveAHarmlessEntryAndItsExceptionAlone() {
        Exception failure = new IOException("C:\\Köln\t{}", new IllegalStateException());

        log.warn("No {} in {}", "{}", "C:\\Köln\t$1", failure);
        log.warn("Only {}", 1, failure);
        log.trace("Off");

        assertThat(logged.lines()).containsExactly("No {} in C:\\Köln\t$1", "Only 1");
        assertThat(logged.tracesBelow("")).containsExactly(failure, failure);
    }

    @Test
    void shouldEscapeLineBreaksAndEscapeCodes() {
        log.warn("Subject {}", "a\r\n\u001B\u0085\u009B\u2028\u2029\f\u007F");

        assertThat(logged.lines()).containsExactly("Subject a\\r\\n\\u001B\\u0085\\u009B\\u2028\\u2029\\u000C\\u007F");
    }

    @Test
    void shouldEscapeCausesAndSuppressedExceptionsEvenInACycle() {
        // given
        Exception cause = new IOException("a\nb");
        Exception failure = new IllegalStateException("harmless", cause);
        failure.addSuppressed(new IllegalArgumentException("c\nd"));
        cause.addSuppressed(failure);

        // when
        Throwable shown = OneLine.of(failure);

        // then
        assertThat(shown)
                .hasStackTraceContaining("java.lang.IllegalStateException: harmless")
                .hasStackTraceContaining("java.io.IOException: a\\nb")
                .hasStackTraceContaining("java.lang.IllegalArgumentException: c\\nd");
        assertThat(Objects.requireNonNull(shown.getCause()).getStackTrace()).isEqualTo(cause.getStackTrace());
    }
}
