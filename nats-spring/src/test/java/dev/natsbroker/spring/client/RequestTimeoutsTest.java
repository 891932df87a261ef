package dev.natsbroker.spring.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestTimeoutsTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 11, 40})
    void shouldFailARequestAfterItsOwnTimeoutAndNoOther(int millis) {
        CompletableFuture<String> patient = RequestTimeouts.limit(new CompletableFuture<>(), Duration.ofHours(1));
        long start = System.nanoTime();

        CompletableFuture<String> hasty = RequestTimeouts.limit(new CompletableFuture<>(), Duration.ofMillis(millis));

        assertThat(hasty)
                .failsWithin(Duration.ofSeconds(60))
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(TimeoutException.class);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(Duration.ofMillis(millis));
        assertThat(patient.complete("reply")).isTrue();
    }
}
