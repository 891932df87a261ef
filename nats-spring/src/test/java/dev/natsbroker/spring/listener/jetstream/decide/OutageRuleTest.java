package dev.natsbroker.spring.listener.jetstream.decide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.natsbroker.spring.Outage;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.RetrySettings;
import dev.natsbroker.spring.listener.method.InvalidMessageException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class OutageRuleTest {
    static Stream<Arguments> table() {
        Throwable refused = new UncheckedIOException(new ConnectException());
        return Stream.of(
                arguments(IOException.class, Error.class, refused, true),
                arguments(IOException.class, Error.class, new IllegalStateException(), false),
                arguments(ConnectException.class, RuntimeException.class, refused, true),
                arguments(IOException.class, FileNotFoundException.class, refused, true),
                arguments(IOException.class, FileNotFoundException.class, new FileNotFoundException(), false),
                arguments(ConnectException.class, ConnectException.class, refused, false),
                arguments(IOException.class, Error.class, new InvalidMessageException("", new IOException()), false));
    }

    @ParameterizedTest
    @MethodSource("table")
    void shouldLetTheCloserClassDecide(
            Class<? extends Throwable> pauseOn,
            Class<? extends Throwable> terminal,
            Throwable failure,
            boolean isOutage) {
        OutageRule rule = new OutageRule(ListenerSettings.builder("table")
                .pauseOn(List.of(pauseOn))
                .errorHandler(RetrySettings.DEFAULT.withTerminal(List.of(terminal)))
                .build());

        assertThat(rule.namedIn(failure) != null).isEqualTo(isOutage);
    }

    @ParameterizedTest
    @CsvSource({
        "1, PT0.1S, PT0.1S",
        "2, PT0.1S, PT0.2S",
        "9, PT0.1S, PT25.6S",
        "10, PT0.1S, PT30S",
        "9223372036854775807, PT0.1S, PT30S",
        "5, PT1H, PT1H"
    })
    void shouldDoubleTheDelayUpToThirtySeconds(long failures, Duration first, Duration expected) {
        assertThat(Outage.delayAfter(failures, first)).isEqualTo(expected);
    }
}
