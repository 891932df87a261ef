package dev.natsbroker.spring.reactive;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

class PushedFluxTest {

    private final ExecutorService threads = Executors.newSingleThreadExecutor();
    private final CountDownLatch pushed = new CountDownLatch(1);

    @AfterEach
    void endThreads() {
        threads.shutdownNow();
    }

    @Test
    void shouldEndWhenMoreWaitsThanTheBufferHolds() {
        // given
        Flux<Integer> numbers = pushing(20);

        // when, then
        StepVerifier.create(numbers, 0)
                .then(this::awaitPushed)
                .thenRequest(10)
                .expectNext(1, 2, 3, 4, 5) // the buffer's four, and the one that was on its way
                .expectErrorSatisfies(e -> assertThat(e)
                        .isInstanceOf(SubscriberOverflowException.class)
                        .hasMessageContaining("'numbers'"))
                .verify(LIMIT);
    }

    @Test
    void shouldKeepWhatTheBufferHolds() {
        // given
        Flux<Integer> numbers = pushing(4);

        // when, then
        StepVerifier.create(numbers, 0)
                .then(this::awaitPushed)
                .thenRequest(10)
                .expectNext(1, 2, 3, 4)
                .thenCancel()
                .verify(LIMIT);
    }

    private Flux<Integer> pushing(int count) {
        return PushedFlux.create(
                sink -> {
                    for (int i = 1; i <= count; i++) {
                        sink.next(i);
                    }
                    pushed.countDown();
                },
                4,
                "bucket 'numbers'",
                threads);
    }

    private void awaitPushed() {
        try {
            assertThat(pushed.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
