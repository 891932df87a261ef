package dev.natsbroker.spring.transaction;

import dev.natsbroker.spring.result.Results;
import java.lang.reflect.Array;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * One call of a listener method by its container, and the outcome of its transaction. Advice such as {@code @Retryable} may make several
 * attempts, of which the last one counts. Used by one thread at a time, which advice may change.
 */
final class ListenerCall {
    /** The rest of a call. */
    interface Continuation {
        @Nullable
        Object proceed() throws Throwable;
    }

    private enum State {
        /** No advice has proceeded to the transaction, as after a cache hit. */
        NOT_REACHED,
        BEGINNING,
        /** The method was called without a transaction that can be observed. */
        UNOBSERVED,
        OPEN,
        COMMITTED,
        ROLLED_BACK
    }

    private final ListenerAdvice advice;
    private final @Nullable InboxEntry entry;
    private final Supplier<@Nullable Exception> interruption;
    private volatile State state = State.NOT_REACHED;
    private volatile @Nullable Throwable failure;
    private volatile @Nullable Object recordedResult;

    ListenerCall(ListenerAdvice advice, @Nullable InboxEntry entry, Supplier<@Nullable Exception> interruption) {
        this.advice = advice;
        this.entry = entry;
        this.interruption = interruption;
    }

    /** Calls the method through {@code body}, and throws unless its transaction has committed. */
    @Nullable
    Object run(Callable<@Nullable Object> body) throws Exception {
        try {
            return advice.isInProxy() ? throughProxy(body) : inNewTransaction(body::call);
        } catch (Throwable e) {
            if (isRepeat()) {
                return null;
            }
            throw asException(e);
        }
    }

    private @Nullable Object throughProxy(Callable<@Nullable Object> body) throws Throwable {
        Object result = ListenerProxy.carrying(this, body::call);
        if (isRolledBack()) {
            throw Objects.requireNonNullElseGet(failure, () -> new RolledBackException(advice.listenerId()));
        }
        if (entry != null && state == State.NOT_REACHED) {
            return inNewTransaction(() -> result);
        }
        if (entry != null && !Objects.deepEquals(result, recordedResult)) {
            advice.warnOfReplacedResult();
        }
        return result;
    }

    boolean isCommitted() {
        return state == State.COMMITTED;
    }

    /** Also if the transaction could not begin. */
    boolean isRolledBack() {
        return state == State.ROLLED_BACK || state == State.OPEN || (state == State.BEGINNING && failure != null);
    }

    private boolean isRepeat() {
        return entry != null && !entry.repeats().isEmpty();
    }

    /** Whether {@code @Async} is ignored. */
    boolean staysOnThread() {
        return advice.ignoresAsync();
    }

    /** Runs directly outside of Spring's transaction advice or, if the method has none, directly outside of the method. */
    @Nullable
    Object aroundTransaction(MethodInvocation invocation) throws Throwable {
        failure = null;
        try {
            return attempt(invocation);
        } catch (Throwable e) {
            failure = e;
            // Advice would retry an exception, or count it. But a cache would keep a result.
            if (isRepeat() && !advice.isCached()) {
                return emptyValueOf(invocation.getMethod().getReturnType());
            }
            throw e;
        }
    }

    private @Nullable Object attempt(MethodInvocation invocation) throws Throwable {
        DeclaredTransaction declared = advice.transaction();
        if (entry != null) {
            if (declared == null || !declared.isJoinedBy(entry.inbox())) {
                inNewTransaction(invocation::proceed);
                return recordedResultFor(invocation);
            }
            state = State.BEGINNING;
            entry.begin();
            return declared.proceedInTransaction(invocation);
        }
        if (!advice.beginsTransaction()) {
            return invocation.proceed();
        }
        state = State.BEGINNING;
        return ReactiveOutcomes.onFailure(invocation.proceed(), e -> failure = e);
    }

    /** Runs directly inside of Spring's transaction advice. */
    @Nullable
    Object withinTransaction(MethodInvocation invocation) throws Throwable {
        DeclaredTransaction declared = advice.transaction();
        if (declared == null || (entry == null ? !declared.begins() : !declared.isJoinedBy(entry.inbox()))) {
            return invocation.proceed();
        }
        if (TransactionOutcomes.isActive()) {
            state = State.OPEN;
            TransactionOutcomes.onCompletion(this::completed);
        } else if (entry == null) {
            state = State.UNOBSERVED;
            return ReactiveOutcomes.onCompletion(invocation.proceed(), this::completed);
        }
        return entry == null
                ? rollBackIfIncomplete(declared, invocation)
                : inCurrentTransaction(entry, declared, invocation);
    }

    /** Spring would commit after an interrupt, or a failed {@code kotlin.Result}, and the retry would repeat the effect. */
    private @Nullable Object rollBackIfIncomplete(DeclaredTransaction declared, MethodInvocation invocation)
            throws Throwable {
        try {
            Object result = invocation.proceed();
            Throwable returned = Results.failureIn(result);
            if (returned != null && !declared.commitsAfter(returned)) {
                failure = returned;
                DeclaredTransaction.setRollbackOnly();
            }
            return result;
        } catch (Throwable e) {
            if (DeclaredTransaction.isAborted()) { // a refused commit would replace the method's exception
                DeclaredTransaction.setRollbackOnly();
            }
            throw e;
        } finally {
            Exception interrupted = interruption.get();
            if (interrupted != null) {
                failure = interrupted;
                DeclaredTransaction.setRollbackOnly();
            }
        }
    }

    private void completed(boolean committed) {
        state = committed ? State.COMMITTED : State.ROLLED_BACK;
    }

    private @Nullable Object inCurrentTransaction(
            InboxEntry used, DeclaredTransaction declared, MethodInvocation invocation) throws Exception {
        try {
            Objects.requireNonNull(used.inbox().joining())
                    .inCurrentTransaction(transaction -> record(used, transaction, () -> {
                        try {
                            return invocation.proceed();
                        } catch (Throwable e) {
                            failure = e;
                            throw e;
                        }
                    }));
            return recordedResultFor(invocation);
        } catch (Throwable e) {
            // Rollback rules are for the method's exceptions only, not for those of the inbox.
            if (failure == null
                    || used.isLeftIncompleteBy(e)
                    || !declared.commitsAfter(e)
                    || interruption.get() != null
                    || DeclaredTransaction.isAborted()) {
                DeclaredTransaction.setRollbackOnly();
            }
            throw e;
        }
    }

    private @Nullable Object inNewTransaction(Continuation method) throws Exception {
        InboxEntry used = Objects.requireNonNull(entry);
        state = State.OPEN;
        used.begin();
        used.inbox().inTransaction(transaction -> record(used, transaction, method));
        state = State.COMMITTED;
        return recordedResult;
    }

    private void record(InboxEntry used, Inbox.Transaction transaction, Continuation method) throws Exception {
        recordedResult = null;
        used.record(transaction);
        try (TransactionWatch others = TransactionWatch.open()) {
            recordedResult = method.proceed();
            if (others.hasCommitted()) {
                advice.warnOfSeparateCommit();
            }
        } catch (Throwable e) {
            throw asException(e);
        }
        recordedResult = used.complete(transaction, recordedResult);
    }

    /** The inbox has unwrapped the result and may have used it up, but a proxy must return the method's type. */
    private @Nullable Object recordedResultFor(MethodInvocation invocation) {
        Class<?> type = invocation.getMethod().getReturnType();
        if (type == Optional.class) {
            return Optional.ofNullable(recordedResult);
        }
        if (type == Stream.class && recordedResult instanceof List<?> elements) {
            return elements.stream();
        }
        if (!ClassUtils.isAssignableValue(type, recordedResult)) {
            recordedResult = null;
        }
        return recordedResult;
    }

    private static Exception asException(Throwable failure) {
        if (failure instanceof Error error) {
            throw error;
        }
        return failure instanceof Exception exception ? exception : new UndeclaredThrowableException(failure);
    }

    private static @Nullable Object emptyValueOf(Class<?> type) {
        return type.isPrimitive() && type != void.class ? Array.get(Array.newInstance(type, 1), 0) : null;
    }
}
