package dev.natsbroker.spring.result;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactivex.rxjava3.core.Completable;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.springframework.messaging.support.GenericMessage;
import reactor.core.publisher.Mono;

class PendingResultTest {
    private static CompletableFuture<?> pending(Object result) throws Exception {
        return (CompletableFuture<?>) Objects.requireNonNull(Results.resolve(result));
    }

    @Test
    void shouldCancelNestedWork() throws Exception {
        AtomicBoolean isDisposed = new AtomicBoolean();
        Completable work = Completable.never().doOnDispose(() -> isDisposed.set(true));

        pending(Mono.just(List.of(new GenericMessage<>(work)))).cancel(true);

        assertThat(isDisposed).isTrue();
    }

    @Test
    void shouldFailOnlyWhenAllWorkHasEnded() throws Exception {
        CompletableFuture<String> slow = new CompletableFuture<>();
        CompletableFuture<?> all = pending(List.of(Mono.error(new IllegalStateException()), slow));
        assertThat(all).isNotDone();

        slow.complete("tea");

        assertThat(all).isCompletedExceptionally();
    }

    @Test
    void shouldFailForAnEndlessPublisher() {
        assertThatThrownBy(() -> pending(Mono.just("tea").repeat()).join())
                .hasMessageContaining("more than 100000 values");
    }

    @Test
    void shouldFailForAFunction() {
        Runnable work = () -> {};

        assertThatThrownBy(() -> pending(Mono.just(work)).join()).hasMessageContaining("is not called");
    }
}
