package dev.natsbroker.spring.support;

import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The failed publishes of one call of a listener. Once the application has been shown one of them, all are its own: a loop of {@code join}
 * ends at the first. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class CallFailures {
    private record Failure(ObservedFuture<?> future, RuntimeException cause) {}

    private final Queue<Failure> inOrder = new ConcurrentLinkedQueue<>();
    private final Map<Throwable, ObservedFuture<?>> byCause = new ConcurrentHashMap<>();
    private volatile boolean isShown;

    /** Called before the future completes. */
    public void add(ObservedFuture<?> future, RuntimeException cause) {
        inOrder.add(new Failure(future, cause));
        byCause.put(cause, future);
    }

    /** The application is shown the failure of a stage, which may be that of any publish that the stage has combined. */
    void shown(@Nullable Throwable failure) {
        boolean isWrapped = failure instanceof CompletionException || failure instanceof ExecutionException;
        Throwable cause = failure != null && isWrapped ? failure.getCause() : failure;
        ObservedFuture<?> future = cause == null ? null : byCause.get(cause);
        if (future != null && !future.isLeftToListener()) {
            isShown = true;
        }
    }

    /** Ends the call, and returns the first failure that is the listener's to handle. */
    public @Nullable RuntimeException take() {
        boolean isHandled =
                isShown || inOrder.stream().anyMatch(failure -> failure.future().isWatched());
        RuntimeException first = null;
        for (Failure failure : inOrder) {
            failure.future().failureTaken();
            if (first == null && (!isHandled || failure.future().isLeftToListener())) {
                first = failure.cause();
            }
        }
        return first;
    }
}
