package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.AuthResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many requests are open at an auth callout. After a reload it is asked about all of its users, and requests that wait at the service
 * would time out. Thread-safe.
 */
final class CalloutQueue {
    private static final int OPEN_MAX = 8;

    /** The last request of each chain. */
    private final AtomicReferenceArray<@Nullable CompletableFuture<AuthResult>> tails =
            new AtomicReferenceArray<>(OPEN_MAX);

    private final AtomicInteger added = new AtomicInteger();

    /** Sends the request when an earlier one has been answered. */
    CompletionStage<AuthResult> add(Supplier<CompletionStage<AuthResult>> request) {
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        CompletableFuture<AuthResult> answer = turn.thenCompose(ready -> request.get());
        CompletableFuture<AuthResult> before =
                tails.getAndSet(Math.floorMod(added.getAndIncrement(), OPEN_MAX), answer);
        if (before == null) {
            turn.complete(true);
        } else {
            before.whenComplete((result, failure) -> turn.complete(true));
        }
        return answer;
    }
}
