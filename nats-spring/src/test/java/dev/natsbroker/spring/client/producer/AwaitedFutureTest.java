package dev.natsbroker.spring.client.producer;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Named.named;

import dev.natsbroker.spring.Wait;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class AwaitedFutureTest {
    private final AwaitedFuture<String> future = new AwaitedFuture<>();

    interface Way {
        String await(CompletableFuture<String> future) throws Exception;
    }

    static Stream<Named<Way>> ways() {
        return Stream.of(
                named("join", CompletableFuture::join),
                named("get", CompletableFuture::get),
                named("get with a timeout", future -> future.get(1, TimeUnit.HOURS)));
    }

    private FutureTask<String> waiting(Way way) {
        FutureTask<String> result = new FutureTask<>(() -> way.await(future));
        Thread thread = new Thread(result, "waiter");
        thread.start();
        Wait.await()
                .until(() ->
                        thread.getState() == Thread.State.WAITING || thread.getState() == Thread.State.TIMED_WAITING);
        return result;
    }

    private boolean handOver() {
        return future.handOver(() -> future.complete(Thread.currentThread().getName()));
    }

    @ParameterizedTest
    @MethodSource("ways")
    void shouldBeCompletedByTheThreadThatWaits(Way way) {
        FutureTask<String> result = waiting(way);

        assertThat(handOver()).isTrue();

        assertThat(result).succeedsWithin(LIMIT).isEqualTo("waiter");
    }

    @ParameterizedTest
    @MethodSource("ways")
    void shouldEndTheWaitWhenItIsCancelled(Way way) {
        FutureTask<String> result = waiting(way);

        future.cancel(false);

        assertThat(result)
                .failsWithin(LIMIT)
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(CancellationException.class);
        assertThat(handOver()).isFalse();
    }

    @Test
    void shouldNotMakeTheThreadThatWaitsRunTheActionsOfOthers() {
        CompletableFuture<Integer> dependent = future.thenApply(String::length);
        FutureTask<String> result = waiting(CompletableFuture::join);

        assertThat(handOver()).isFalse();

        future.complete("other");
        assertThat(result).succeedsWithin(LIMIT).isEqualTo("other");
        assertThat(dependent).succeedsWithin(LIMIT).isEqualTo(5);
    }

    @Test
    void shouldReturnTheResultAlthoughTheCompletionThrows() {
        FutureTask<String> result = waiting(CompletableFuture::join);

        future.handOver(() -> {
            future.complete("stored");
            throw new IllegalStateException("as from an observation handler");
        });

        assertThat(result).succeedsWithin(LIMIT).isEqualTo("stored");
    }

    @Test
    void shouldHandNothingToAThreadThatHasTimedOut() {
        assertThatExceptionOfType(TimeoutException.class).isThrownBy(() -> future.get(1, TimeUnit.NANOSECONDS));

        assertThat(handOver()).isFalse();
    }

    @Test
    void shouldHandNothingToAThreadThatWasInterrupted() {
        Thread.currentThread().interrupt();
        assertThatExceptionOfType(InterruptedException.class).isThrownBy(future::get);

        assertThat(handOver()).isFalse();
    }
}
