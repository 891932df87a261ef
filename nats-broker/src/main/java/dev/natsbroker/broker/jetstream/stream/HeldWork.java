package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.lane.Lane;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Holds tasks back until it is released, and runs them in the order of their arrival. Owned by the lane. */
final class HeldWork {
    private final Lane lane;
    private final Queue<Runnable> waiting = new ArrayDeque<>(0);
    private boolean isReleased;

    HeldWork(Lane lane) {
        this.lane = lane;
    }

    void run(Runnable task) {
        if (isReleased) {
            task.run();
        } else {
            waiting.add(task);
        }
    }

    /** Like {@link Lane#ask}; a failure is wrapped in a {@link CompletionException}. Any thread. */
    <T> CompletableFuture<T> ask(Supplier<T> question) {
        return lane.submit(() -> {
            CompletableFuture<Void> turn = new CompletableFuture<>();
            CompletableFuture<T> answer = turn.thenCompose(released -> lane.ask(question));
            run(() -> turn.complete(null));
            return answer;
        });
    }

    boolean isReleased() {
        return isReleased;
    }

    void release() {
        isReleased = true;
        while (!waiting.isEmpty()) {
            lane.runSafely(waiting.remove());
        }
    }
}
