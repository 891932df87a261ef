package dev.natsbroker.broker.jetstream.meta;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DecisionQueueTest {
    private final Queue<Runnable> lane = new ArrayDeque<>();
    private final DecisionQueue queue = new DecisionQueue(lane::add);
    private final List<String> decided = new ArrayList<>();

    private CompletableFuture<Long> decide(String name) {
        decided.add(name);
        return CompletableFuture.completedFuture((long) decided.size());
    }

    private void runLane() {
        while (!lane.isEmpty()) {
            lane.remove().run();
        }
    }

    @Test
    void shouldLetAccountsTakeTurnsBetweenTheDecisionsAboutAll() {
        List.of("a1", "a2", "a3").forEach(name -> queue.add("A", () -> decide(name)));
        CompletableFuture<Long> ofOther = queue.add("B", () -> decide("b"));
        queue.add(() -> decide("all"));
        queue.add("C", () -> decide("c"));

        runLane();

        assertThat(decided).containsExactly("a1", "b", "a2", "a3", "all", "c");
        assertThat(ofOther).isCompletedWithValue(2L);
    }

    @Test
    void shouldWaitForEachDecisionAndGoOnAfterItsFailure() {
        CompletableFuture<Long> commit = new CompletableFuture<>();
        CompletableFuture<Long> failing = queue.add("A", () -> commit);
        queue.add("B", () -> decide("b"));
        runLane();
        assertThat(decided).isEmpty();

        commit.completeExceptionally(new IllegalStateException());
        runLane();

        assertThat(failing).isCompletedExceptionally();
        assertThat(decided).containsExactly("b");
    }
}
