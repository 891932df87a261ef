package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.listener.method.ListenerMessage;
import dev.natsbroker.spring.result.Results;
import dev.natsbroker.spring.support.converter.SchemaWait;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Invokes a listener's handler, and interrupts it on timeout or when the listener stops. Thread-safe.
 *
 * <p>An interrupt never outlives the invocation, so the thread can continue with the next message.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ListenerInvoker {
    private final String listenerId;
    private final ListenerHandler handler;
    private final @Nullable Duration timeout;
    private final boolean tracked;
    private final Set<HandlerRun> runs = ConcurrentHashMap.newKeySet();
    private final Set<CompletionStage<?>> results = ConcurrentHashMap.newKeySet();

    /**
     * Creates an invoker for {@code handler}.
     *
     * @param timeout the processing timeout per message, null for no limit
     * @param interruptible whether {@link #interruptAll} must track the threads, which adds a small cost per message
     */
    public ListenerInvoker(
            String listenerId, ListenerHandler handler, @Nullable Duration timeout, boolean interruptible) {
        this.listenerId = listenerId;
        this.handler = handler;
        this.timeout = timeout;
        this.tracked = interruptible || timeout != null;
    }

    /**
     * Calls the handler.
     *
     * @return the handler's result; an asynchronous result, including a {@code Mono}, as a {@link CompletionStage} that fails on timeout
     * @throws ListenerTimeoutException if the handler timed out, unless the time was spent on asking for a schema in vain
     */
    public @Nullable Object invoke(ListenerMessage message) throws Exception {
        if (!tracked) {
            try {
                return noted(AsyncResults.adapt(handler.handle(message)));
            } finally {
                Thread.interrupted();
            }
        }
        NatsClock clock = CurrentHandler.clock();
        long started = clock.nanoTime();
        Object result = noted(AsyncResults.adapt(invokeTracked(message, clock)));
        return timeout != null && result instanceof CompletionStage<?> stage
                ? withTimeout(stage, timeout, started, clock)
                : result;
    }

    private @Nullable Object noted(@Nullable Object result) {
        if (result instanceof CompletionStage<?> stage && !AsyncResults.isDone(stage)) {
            results.add(stage);
            stage.whenComplete((value, failure) -> results.remove(stage));
        }
        return result;
    }

    private @Nullable Object invokeTracked(ListenerMessage message, NatsClock clock) throws Exception {
        HandlerRun run = new HandlerRun();
        runs.add(run);
        Future<?> timer = timeout == null ? null : clock.schedule(run::timeOut, timeout);
        Object result = null;
        Throwable failure = null;
        try {
            // A plain future has no callbacks, so it is awaited here, where the timeout interrupts the thread.
            result = Results.resolveUnlessPublisher(handler.handle(message));
        } catch (Throwable e) {
            failure = e;
        }
        runs.remove(run);
        boolean tooLate = run.endedTooLate();
        if (timer != null) {
            timer.cancel(false);
        }
        Thread.interrupted();
        if (tooLate && timeout != null && !SchemaWait.isIncoming(failure)) {
            ListenerTimeoutException late = new ListenerTimeoutException(listenerId, timeout);
            if (failure != null) {
                late.addSuppressed(failure);
            }
            if (result instanceof CompletionStage<?> stage) {
                AsyncResults.cancel(stage);
            }
            throw late;
        }
        rethrow(failure);
        return result;
    }

    private static void rethrow(@Nullable Throwable failure) throws Exception {
        if (failure instanceof Error error) {
            throw error;
        }
        if (failure instanceof Exception exception) {
            throw exception;
        }
    }

    private CompletionStage<?> withTimeout(CompletionStage<?> stage, Duration limit, long started, NatsClock clock) {
        CompletableFuture<@Nullable Object> guarded = new CompletableFuture<>();
        Future<?> timer = clock.schedule(
                () -> guarded.completeExceptionally(new TimeoutException()),
                clock.timeUntil(started + limit.toNanos()));
        stage.whenComplete((value, failure) -> {
            timer.cancel(false);
            if (failure == null) {
                guarded.complete(value);
            } else {
                guarded.completeExceptionally(failure);
            }
        });
        return guarded.exceptionallyCompose(failure -> {
            if (!(failure instanceof TimeoutException) || AsyncResults.isDone(stage)) {
                return CompletableFuture.failedFuture(failure);
            }
            AsyncResults.cancel(stage);
            return CompletableFuture.failedFuture(new ListenerTimeoutException(listenerId, limit));
        });
    }

    /** Interrupts all running handlers and cancels their pending asynchronous results. */
    public void interruptAll() {
        runs.forEach(HandlerRun::interrupt);
        results.forEach(AsyncResults::cancel);
    }

    /** Whether requesters can expect a reply from this listener. */
    public boolean repliesToCallers() {
        return handler.repliesToCallers();
    }

    boolean returnsSeveralMessages() {
        return handler instanceof MethodHandler method && method.returnsSeveralMessages();
    }

    Type resultType() {
        return handler instanceof MethodHandler method ? method.resultType() : Object.class;
    }

    boolean repliesToNull() {
        return handler.repliesToNull();
    }
}
