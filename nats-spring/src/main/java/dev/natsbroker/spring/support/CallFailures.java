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
 * The failed publishes of one call of a listener. Once one of them has been thrown at the application, all are its own: a loop of {@code join}
 * ends at the first. A callback ends nothing, so it handles only the publishes of its stage. Thread-safe.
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

    /** The application is shown the failure of a stage, which may hide those of the call's other publishes if {@code standsForAll}. */
    void shown(@Nullable Throwable failure, boolean standsForAll) {
        boolean isWrapped = failure instanceof CompletionException || failure instanceof ExecutionException;
        Throwable cause = failure != null && isWrapped ? failure.getCause() : failure;
        ObservedFuture<?> future = cause == null ? null : byCause.get(cause);
        if (future != null && !future.isLeftToListener()) {
            future.watch();
            if (standsForAll) {
                isShown = true;
            }
        }
    }

    /** Ends the call, and returns the first failure that is the listener's to handle. */
    public @Nullable RuntimeException take() {
        RuntimeException first = null;
        for (Failure failure : inOrder) {
            ObservedFuture<?> future = failure.future();
            future.failureTaken();
            if (first == null && (future.isLeftToListener() || !(isShown || future.isWatched()))) {
                first = failure.cause();
            }
        }
        return first;
    }
}
