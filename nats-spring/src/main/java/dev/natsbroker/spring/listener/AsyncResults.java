package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.result.Results;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Adapts asynchronous results to completion stages.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class AsyncResults {
    private AsyncResults() {}

    /** Returns the {@linkplain Results#resolve value} of a result, or a completion stage if it is pending or has failed. */
    public static @Nullable Object adapt(@Nullable Object result) {
        try {
            return Results.resolve(result);
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Returns the cause of a completion stage's failure, without the wrapper exceptions added during propagation. */
    public static Throwable unwrap(Throwable failure) {
        Throwable cause = failure.getCause();
        boolean wraps = failure instanceof CompletionException || failure instanceof ExecutionException;
        return wraps && cause != null ? cause : failure;
    }

    static boolean isDone(CompletionStage<?> stage) {
        return stage instanceof Future<?> future && future.isDone();
    }

    /** Cancels a completion stage as far as possible, including a coroutine. */
    public static void cancel(CompletionStage<?> stage) {
        if (stage instanceof Future<?> future) {
            future.cancel(true);
        }
    }
}
