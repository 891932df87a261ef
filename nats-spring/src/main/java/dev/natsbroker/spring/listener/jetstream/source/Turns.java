package dev.natsbroker.spring.listener.jetstream.source;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A fair semaphore for callers that must not block. Thread-safe. */
public final class Turns {
    private final Object lock = new Object();
    private final Queue<CompletableFuture<@Nullable Void>> waiting = new ArrayDeque<>();
    private int free;

    public Turns(int atATime) {
        this.free = atATime;
    }

    /** Returns a turn, which completes when it begins, on the thread that has ended another one. */
    public CompletableFuture<@Nullable Void> take() {
        CompletableFuture<@Nullable Void> turn = new CompletableFuture<>();
        synchronized (lock) {
            if (free > 0) {
                free--;
                turn.complete(null);
            } else {
                waiting.add(turn);
            }
            return turn;
        }
    }

    /** The number of turns that have not begun. */
    public int waiting() {
        synchronized (lock) {
            return waiting.size();
        }
    }

    /** Ends a turn, or stops waiting for it. Called once for each turn. */
    public void end(CompletableFuture<@Nullable Void> turn) {
        CompletableFuture<@Nullable Void> next;
        synchronized (lock) {
            if (waiting.remove(turn)) {
                return;
            }
            next = waiting.poll();
            if (next == null) {
                free++;
                return;
            }
        }
        next.complete(null);
    }
}
