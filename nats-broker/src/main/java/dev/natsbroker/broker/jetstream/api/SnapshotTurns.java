package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/** Limits the snapshots in progress. Accounts take turns, and each has its snapshots started in their order. Owned by the control lane. */
final class SnapshotTurns {
    /** Each running snapshot buffers some megabytes of the stream, and its receiver a window of them. */
    private final SharedLimit running = new SharedLimit(8);

    private final SharedLimit waiting = new SharedLimit(32);
    private final Map<String, Queue<CompletableFuture<Boolean>>> turns = new LinkedHashMap<>();

    /** Completes when another snapshot of the account may start. */
    CompletableFuture<Boolean> await(String account) {
        if (!waiting.allows(account, 1)) {
            throw JetStreamError.INSUFFICIENT_RESOURCES.toException();
        }
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        waiting.add(account, 1);
        turns.computeIfAbsent(account, absent -> new ArrayDeque<>()).add(turn);
        beginNext();
        return turn;
    }

    void ended(String account) {
        running.add(account, -1);
        beginNext();
    }

    private void beginNext() {
        turns.keySet().stream()
                .filter(account -> running.allows(account, 1))
                .findFirst()
                .ifPresent(this::begin);
    }

    private void begin(String account) {
        Queue<CompletableFuture<Boolean>> ofAccount = Objects.requireNonNull(turns.remove(account));
        CompletableFuture<Boolean> turn = ofAccount.remove();
        if (!ofAccount.isEmpty()) {
            turns.put(account, ofAccount);
        }
        waiting.add(account, -1);
        running.add(account, 1);
        turn.complete(true);
        beginNext();
    }
}
