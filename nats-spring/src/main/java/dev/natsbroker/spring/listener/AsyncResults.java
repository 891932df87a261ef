package dev.natsbroker.spring.listener;

import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Mono;

/**
 * Adapts asynchronous results to completion stages, including Reactor types if Reactor is on the class path.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class AsyncResults {
    private static final boolean REACTOR =
            ClassUtils.isPresent("reactor.core.publisher.Mono", AsyncResults.class.getClassLoader());

    private AsyncResults() {}

    /** Subscribes to a {@code Mono} and returns it as a completion stage; returns any other {@code result} as is. */
    public static @Nullable Object adapt(@Nullable Object result) {
        if (result == null || !REACTOR || result instanceof CompletionStage) {
            return result;
        }
        return Reactor.adapt(result);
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

    /** Separate class, so that the outer class loads without Reactor. */
    private static final class Reactor {
        static Object adapt(Object result) {
            return result instanceof Publisher<?> publisher
                    // Captures this thread's context, such as the message's observation, for WebClient and others.
                    ? Mono.from(publisher).contextCapture().toFuture()
                    : result;
        }
    }
}
