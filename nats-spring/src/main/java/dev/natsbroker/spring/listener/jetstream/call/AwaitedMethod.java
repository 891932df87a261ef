package dev.natsbroker.spring.listener.jetstream.call;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.listener.CurrentHandler;
import dev.natsbroker.spring.listener.ListenerHandler;
import dev.natsbroker.spring.listener.ListenerInvoker;
import dev.natsbroker.spring.listener.ListenerTimeoutException;
import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.BatchFailureException;
import dev.natsbroker.spring.listener.jetstream.answer.Deliveries;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import dev.natsbroker.spring.listener.method.ListenerMessage;
import dev.natsbroker.spring.listener.method.ListenerMethod;
import dev.natsbroker.spring.result.Results;
import dev.natsbroker.spring.transaction.InboxEntry;
import dev.natsbroker.spring.transaction.ListenerAdvice;
import dev.natsbroker.spring.transaction.RolledBackException;
import dev.natsbroker.spring.transaction.TransactionWatch;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Calls a listener's method, and returns when its work is done and its transaction has committed. Thread-safe once the listener has started. */
final class AwaitedMethod {
    private final String listenerId;
    private final ListenerMethod method;
    private final @Nullable Duration timeout;
    private final ListenerInvoker invoker;
    private ListenerAdvice advice = ListenerAdvice.NONE;
    private boolean holdsAcks;

    /** @param invocation invokes {@code method} with its arguments */
    AwaitedMethod(String listenerId, ListenerMethod method, @Nullable Duration timeout, ListenerHandler invocation) {
        this.listenerId = listenerId;
        this.method = method;
        this.timeout = timeout;
        this.invoker =
                new ListenerInvoker(listenerId, message -> invokeUninterrupted(invocation, message), timeout, false);
    }

    /** Looks at the thread's flag before the invoker clears it. A future of an interrupted method is not worth waiting for. */
    private static @Nullable Object invokeUninterrupted(ListenerHandler invocation, ListenerMessage message)
            throws Exception {
        try {
            Object result = unlessInterrupted(invocation.handle(message));
            if (Results.isWork(result)) {
                TransactionWatch.noteAsynchronous();
            }
            return unlessInterrupted(Results.resolveUnlessPublisher(result));
        } catch (BatchFailureException e) {
            Interrupts.check(null);
            throw e;
        }
    }

    private static @Nullable Object unlessInterrupted(@Nullable Object result) throws Exception {
        if (result instanceof Future<?> future && Interrupts.hasHit(null)) {
            future.cancel(true);
        }
        Interrupts.check(null);
        return result;
    }

    void setAdvice(Function<ListenerMethod, ListenerAdvice> source) {
        advice = source.apply(method);
        holdsAcks = advice.beginsTransaction() && method.isAsynchronous();
    }

    /** @param entry what to record in the method's transaction; null without an inbox */
    @Nullable
    Object call(ListenerMessage message, Ack ack, @Nullable InboxEntry entry) throws Exception {
        Object result = entry == null && !advice.isInProxy()
                ? invoke(message)
                : callInTransaction(message, ack, entry, new Limits(ack));
        Interrupts.check(ack);
        return result;
    }

    private @Nullable Object callInTransaction(
            ListenerMessage message, Ack ack, @Nullable InboxEntry entry, Limits limits) throws Exception {
        // A reactive transaction is bound to no thread, so an Ack cannot find it by itself.
        List<? extends Delivery> held = holdsAcks && ack instanceof Deliveries called ? called.all() : List.of();
        held.forEach(Delivery::holdAck);
        boolean committed = false;
        try {
            Object result = advice.call(() -> invokeInTime(message, entry, limits), entry, limits::interruption);
            committed = true;
            return result;
        } catch (RolledBackException e) {
            if (held.isEmpty() ? ack.isSettled() : held.stream().allMatch(Delivery::isAnswered)) {
                return null; // the method has decided with nak or term
            }
            throw e;
        } finally {
            Delivery.releaseAcks(held, committed);
        }
    }

    /**
     * A method must not be recorded as done while its result is pending, or if it has returned early because it was interrupted. In
     * a proxy the inbox commits before {@link #invoke} sees the result.
     */
    private @Nullable Object invokeInTime(ListenerMessage message, @Nullable InboxEntry entry, Limits limits)
            throws Exception {
        limits.begin();
        if (entry != null) {
            entry.setFinisher(returned -> {
                Object result = awaitIfStage(Results.resolve(returned));
                Exception interruption = limits.interruption();
                if (interruption != null) {
                    throw interruption;
                }
                return result;
            });
        }
        return invoke(message);
    }

    /** What can end a call early: its timeout, and an interrupt. */
    private final class Limits {
        private final NatsClock clock = CurrentHandler.clock();
        private final Ack ack;
        private volatile long beganNanos;

        Limits(Ack ack) {
            this.ack = ack;
        }

        void begin() {
            beganNanos = clock.nanoTime();
        }

        /** Null if neither has happened. */
        @Nullable
        Exception interruption() {
            if (timeout != null && clock.hasPassed(beganNanos + timeout.toNanos())) {
                return new ListenerTimeoutException(listenerId, timeout);
            }
            return Interrupts.hasHit(ack) ? Interrupts.failure() : null;
        }
    }

    private @Nullable Object invoke(ListenerMessage message) throws Exception {
        return awaitIfStage(invoker.invoke(message));
    }

    private static @Nullable Object awaitIfStage(@Nullable Object result) throws Exception {
        if (!(result instanceof CompletionStage<?> stage)) {
            return result;
        }
        TransactionWatch.noteAsynchronous();
        return Results.await(stage.toCompletableFuture());
    }
}
