package dev.natsbroker.broker.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SteppedOperationTest {
    private enum Step implements OperationState<Step> {
        FIRST_STEP,
        SECOND_STEP,
        DONE,
        FAILED;

        @Override
        public Set<Step> successors() {
            return switch (this) {
                case FIRST_STEP -> Set.of(SECOND_STEP, FAILED);
                case SECOND_STEP -> Set.of(DONE, FAILED);
                case DONE, FAILED -> Set.of();
            };
        }
    }

    private final Operations operations = new Operations(Runnable::run);
    private final AtomicLong nanos = new AtomicLong();
    private final Queue<CompletableFuture<Step>> works = new ArrayDeque<>();
    private final List<Step> cleanUps = new ArrayList<>();

    private final SteppedOperation<Step> operation =
            new SteppedOperation<>(operations, nanos::get, "move", "A", "S", Step.FIRST_STEP, Step.FAILED) {
                @Override
                protected CompletableFuture<Step> work(Step step) {
                    CompletableFuture<Step> work = new CompletableFuture<>();
                    works.add(work);
                    return work;
                }

                @Override
                protected String awaited(Step step) {
                    return "a disk";
                }

                @Override
                protected void cleanUp() {
                    cleanUps.add(state());
                }
            };

    @BeforeEach
    void start() {
        operation.start();
    }

    @Test
    void shouldBeListedWithItsAgesUntilItEnds() {
        nanos.set(10);
        works.remove().complete(Step.SECOND_STEP);
        nanos.set(13);
        assertThat(operations.list())
                .containsExactly(new OperationStatus("move", "A", "S", "second_step", 13, 3, "a disk", ""));

        works.remove().complete(Step.DONE);

        assertThat(operations.list()).isEmpty();
        assertThat(cleanUps).containsExactly(Step.DONE);
        assertThat(operation.result()).isCompletedWithValue(true);
    }

    @Test
    void shouldCleanUpAndFailWithTheFailureOfItsWork() {
        IOException failure = new IOException("no space");

        works.remove().completeExceptionally(failure);

        assertThat(cleanUps).containsExactly(Step.FAILED);
        assertThatThrownBy(() -> operation.result().getNow(false)).cause().isSameAs(failure);
    }

    @Test
    void shouldIgnoreWorkThatEndsAfterTheOperation() {
        operation.moveTo(Step.FAILED);

        works.remove().complete(Step.SECOND_STEP);

        assertThat(works).isEmpty();
        assertThat(cleanUps).containsExactly(Step.FAILED);
    }

    @Test
    void shouldRejectATransitionThatTheTableLacks() {
        assertThatThrownBy(() -> operation.moveTo(Step.DONE)).hasMessageContaining("from FIRST_STEP to DONE");
        assertThat(operation.state()).isEqualTo(Step.FIRST_STEP);
    }
}
