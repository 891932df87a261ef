package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.AuthResult;
import dev.natsbroker.broker.auth.LoginProof;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of concurrent requests to an auth callout. After a reload all of its users are reauthenticated, and requests queued at the
 * service would time out. Thread-safe.
 */
public final class CalloutQueue {
    static final int OPEN_MAX = 8;

    /** Bounds how long a silent or slow service lets users keep their old permissions. */
    static final Duration WAIT_MAX = Duration.ofMinutes(1);

    /** The last request of each chain. */
    private final AtomicReferenceArray<@Nullable CompletableFuture<AuthResult>> tails =
            new AtomicReferenceArray<>(OPEN_MAX);

    /** The turn of the newest request about each login; the JWT that an auth callout has granted identifies a login. */
    private final Map<LoginProof, CompletableFuture<Boolean>> waiting = new ConcurrentHashMap<>();

    private final AtomicInteger added = new AtomicInteger();
    private final BrokerClock clock;
    private final Executor executor;

    public CalloutQueue(BrokerClock clock, Executor executor) {
        this.clock = clock;
        this.executor = executor;
    }

    /** Sends the request when an earlier one has been answered, unless a newer one about the same login has come by then. */
    CompletionStage<AuthResult> add(LoginProof login, Supplier<CompletionStage<AuthResult>> request) {
        long since = clock.nanoTime();
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        waiting.put(login, turn);
        CompletableFuture<AuthResult> answer = turn.thenCompose(ready -> {
            if (!waiting.remove(login, turn)) {
                return rejected("a newer request has replaced this one");
            }
            return clock.nanoTime() - since > WAIT_MAX.toNanos()
                    ? rejected("the request was not sent within " + WAIT_MAX.toSeconds() + " s of the reload")
                    : request.get();
        });
        CompletableFuture<AuthResult> before =
                tails.getAndSet(Math.floorMod(added.getAndIncrement(), OPEN_MAX), answer);
        if (before == null) {
            turn.complete(true);
        } else {
            before.whenCompleteAsync((result, failure) -> turn.complete(true), executor);
        }
        return answer;
    }

    private static CompletionStage<AuthResult> rejected(String why) {
        return CompletableFuture.completedFuture(new AuthResult.Rejected(
                "authentication error - auth callout: " + why, AuthResult.Rejection.CALLOUT_FAILED));
    }
}
