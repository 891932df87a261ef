package dev.natsbroker.spring.transaction;

import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.result.ResultType;
import java.lang.reflect.Method;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * What Spring puts around a JetStream listener's method. A call through it succeeds only if the method's transaction has committed, and with an
 * inbox it records its messages in that transaction. Also loads without spring-tx. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ListenerAdvice {
    /** For a method whose advice does not matter, or is not known. An inbox begins its transaction around the whole call. */
    public static final ListenerAdvice NONE = new ListenerAdvice("", false, null, false, false);

    private static final Logger log = OneLineLogger.of(ListenerAdvice.class);

    /** With pauses of up to 2, 4, … 512 ms between them, as many contenders as a pool has connections get their turn. */
    private static final int TRIES_AFTER_CONFLICTS = 10;

    private final String listenerId;
    private final boolean isInProxy;
    private final @Nullable DeclaredTransaction transaction;
    private final boolean ignoresAsync;
    private final boolean isCached;
    private final AtomicBoolean hasWarnedOfCommit = new AtomicBoolean();
    private final AtomicBoolean hasWarnedOfResult = new AtomicBoolean();

    private ListenerAdvice(
            String listenerId,
            boolean isInProxy,
            @Nullable DeclaredTransaction transaction,
            boolean ignoresAsync,
            boolean isCached) {
        this.listenerId = listenerId;
        this.isInProxy = isInProxy;
        this.transaction = transaction;
        this.ignoresAsync = ignoresAsync;
        this.isCached = isCached;
    }

    /**
     * The listener of a method.
     *
     * @param acknowledges whether its container acknowledges a message when the method has returned
     * @param isIntercepted whether interceptors surround its calls, and so may select a database
     * @param beans has the transaction managers
     */
    public record Listener(
            String id,
            boolean acknowledges,
            boolean isIntercepted,
            @Nullable Inbox inbox,
            @Nullable BeanFactory beans) {}

    /**
     * Examines a method, and adds to the bean's proxy what the calls need.
     *
     * @throws IllegalArgumentException if the method's transaction does not fit the method, or the listener's inbox
     */
    public static ListenerAdvice of(Listener listener, Object bean, Method method) {
        ListenerProxy proxy = new ListenerProxy(ScopedTargets.current(bean), method);
        ListenerProxy.Place place = placeOfTransaction(listener, proxy, method);
        DeclaredTransaction declared = place == null ? null : transactionAt(place, listener, proxy, method);
        if (listener.inbox != null && TransactionOutcomes.SPRING_TX) {
            requireFit(
                    listener.id,
                    listener.inbox,
                    declared == null ? DeclaredTransaction.ofAnnotations(method, proxy.targetClass()) : declared);
            JoiningInbox joining = listener.inbox.joining();
            if (joining != null && !listener.isIntercepted && !proxy.hasOwnAdviceBefore(place)) {
                checkRouting(listener.id, joining);
            }
        }
        if (declared != null && declared.begins()) {
            checkWorkIsInTransaction(listener.id, method, declared);
        }
        if (listener.inbox != null || (declared != null && declared.begins())) {
            warnOfDeferredWork(listener.id, method);
        }
        boolean isDetached = method.getReturnType() == void.class && proxy.has(ListenerProxy::isAsync);
        if (listener.acknowledges) {
            if (method.getReturnType() == void.class && !isDetached && proxy.isAnnotatedAsync()) {
                warnOfUnknownAdvice(listener, method, "@Async", "before it is handled");
            }
            if (listener.inbox == null && declared == null && isAnnotatedToBegin(method, proxy.targetClass())) {
                warnOfUnknownAdvice(listener, method, "@Transactional", "after a rollback without an exception");
            }
        }
        boolean matters =
                isDetached ? listener.acknowledges : listener.inbox != null || (declared != null && declared.begins());
        if (!matters) {
            return NONE;
        }
        if (isDetached) {
            log.warn(
                    "Listener '{}' ignores @Async on {}, because its messages would be acknowledged before they are handled."
                            + " Remove @Async, and set the listener's concurrency to handle messages in parallel",
                    listener.id,
                    method.getName());
        }
        if (proxy.exists()) {
            proxy.advise(place);
            ScopedTargets.adviseEach(bean, target -> advise(listener, target, method));
        }
        return new ListenerAdvice(listener.id, proxy.exists(), declared, isDetached, proxy.has(ListenerProxy::isCache));
    }

    private static void advise(Listener listener, Object bean, Method method) {
        ListenerProxy proxy = new ListenerProxy(bean, method);
        if (proxy.exists()) {
            proxy.advise(placeOfTransaction(listener, proxy, method));
        }
    }

    /** The innermost, if there are several. */
    private static ListenerProxy.@Nullable Place placeOfTransaction(
            Listener listener, ListenerProxy proxy, Method method) {
        return proxy.places().stream()
                .filter(place -> transactionAt(place, listener, proxy, method) != null)
                .reduce((outer, inner) -> inner)
                .orElse(null);
    }

    private static @Nullable DeclaredTransaction transactionAt(
            ListenerProxy.Place place, Listener listener, ListenerProxy proxy, Method method) {
        return TransactionOutcomes.SPRING_TX
                ? DeclaredTransaction.of(place.advisor().getAdvice(), method, proxy.targetClass(), listener.beans)
                : null;
    }

    /** Where tenants are not named, the DataSource may only choose between a primary and its replicas. */
    private static void checkRouting(String listenerId, JoiningInbox inbox) {
        String problem =
                "Listener '" + listenerId + "' has an inbox, which takes its connection before the method runs, so a"
                        + " tenant that the method selects would write to the default database. Select the tenant, or none, in a"
                        + " ListenerInterceptor, or in an aspect that is ordered before the transaction";
        if (inbox.hasTenants()) {
            throw new IllegalArgumentException(problem);
        }
        if (inbox.isRouted()) {
            log.warn(problem);
        }
    }

    /** A blocking transaction ends when the method returns. One that returns a {@code Mono} may have done its work by then. */
    private static void checkWorkIsInTransaction(String listenerId, Method method, DeclaredTransaction declared) {
        boolean suspends = KotlinDetector.isSuspendingFunction(method);
        if ((!suspends && !returnsPublisher(method)) || !declared.isBlocking()) {
            return;
        }
        String problem = "Listener '" + listenerId
                + "' has @Transactional with a blocking manager, whose transaction has ended"
                + " before " + (suspends ? "a suspend function" : "the Mono that it returns") + " runs. Use a reactive"
                + " manager, or do the work in a blocking @Transactional method";
        if (suspends) {
            throw new IllegalArgumentException(problem);
        }
        log.warn(problem);
    }

    /** Only Reactor's types and suspend functions carry a transaction along. */
    private static void warnOfDeferredWork(String listenerId, Method method) {
        if (!KotlinDetector.isSuspendingFunction(method)
                && !returnsPublisher(method)
                && new ResultType(method, ResolvableType.forMethodReturnType(method)).isDeferred()) {
            log.warn(
                    "Listener '{}' has a transaction, but the work of the {} that it returns may run outside of it. Do the work in"
                            + " the method, or use a Mono or a suspend function with a reactive manager",
                    listenerId,
                    method.getReturnType().getSimpleName());
        }
    }

    private static boolean returnsPublisher(Method method) {
        return ClassUtils.getAllInterfacesForClassAsSet(method.getReturnType()).stream()
                .anyMatch(type -> type.getName().equals("reactor.core.CorePublisher")
                        || type.getName().equals("org.reactivestreams.Publisher"));
    }

    private static boolean isAnnotatedToBegin(Method method, Class<?> targetClass) {
        DeclaredTransaction annotated =
                TransactionOutcomes.SPRING_TX ? DeclaredTransaction.ofAnnotations(method, targetClass) : null;
        return annotated != null && annotated.begins();
    }

    private static void warnOfUnknownAdvice(Listener listener, Method method, String annotation, String when) {
        log.warn(
                "Listener '{}' finds no proxy that applies {} to {}. If something else applies it, a message is acknowledged {}."
                        + " Enable the annotation in mode PROXY, with a proxy that is neither frozen nor opaque and a method"
                        + " that is neither private nor final, or remove it",
                listener.id,
                annotation,
                method.getName(),
                when);
    }

    private static void requireFit(String listenerId, Inbox inbox, @Nullable DeclaredTransaction declared) {
        String needed = declared == null ? null : declared.conflictWith(inbox);
        if (needed != null) {
            throw new IllegalArgumentException("Listener '" + listenerId + "' has an inbox, and so needs " + needed);
        }
    }

    /** Whether the method begins a transaction that may write. */
    public boolean beginsTransaction() {
        return transaction != null && transaction.begins();
    }

    /** Whether a call without an inbox needs {@link #call}. */
    public boolean isInProxy() {
        return isInProxy;
    }

    /**
     * Calls the method. With an inbox, a transaction that loses a conflict with another is repeated.
     *
     * @param body invokes the method on the bean, and waits for its result
     * @param entry what to record; null without an inbox, which requires {@link #isInProxy}
     * @throws Exception also if advice has swallowed it, unless the transaction has committed
     * @throws RolledBackException if the transaction was rolled back without an exception
     */
    public @Nullable Object call(Callable<@Nullable Object> body, @Nullable InboxEntry entry) throws Exception {
        return call(body, entry, () -> null);
    }

    /**
     * The same for a method that may be interrupted, whose transaction must then not commit what is half done.
     *
     * @param interruption asked before the commit; gives null unless the method was interrupted
     */
    public @Nullable Object call(
            Callable<@Nullable Object> body, @Nullable InboxEntry entry, Supplier<@Nullable Exception> interruption)
            throws Exception {
        for (int tries = 1; ; tries++) {
            ListenerCall call = new ListenerCall(this, entry, interruption);
            try {
                return call.run(body);
            } catch (Exception e) {
                if (entry == null
                        || !call.isRolledBack()
                        || tries == TRIES_AFTER_CONFLICTS
                        || !DatabaseFailures.isConflict(e)) {
                    throw e;
                }
                log.debug("Listener '{}' repeats a transaction that was in conflict with another", listenerId, e);
            } finally {
                if (call.isCommitted() || call.isRolledBack()) {
                    TransactionWatch.noteOwnOutcome(call.isCommitted());
                }
            }
            // In real time, in which the other transaction runs.
            TimeUnit.MICROSECONDS.sleep(ThreadLocalRandom.current().nextLong(1_000L << tries));
        }
    }

    String listenerId() {
        return listenerId;
    }

    @Nullable
    DeclaredTransaction transaction() {
        return transaction;
    }

    boolean ignoresAsync() {
        return ignoresAsync;
    }

    boolean isCached() {
        return isCached;
    }

    void warnOfSeparateCommit() {
        if (hasWarnedOfCommit.compareAndSet(false, true)) {
            log.warn(
                    "Listener '{}' has an inbox, but calls code that commits a transaction of its own, by REQUIRES_NEW or on"
                            + " another manager. That effect is repeated when a message is retried; to have it once, let it"
                            + " join the listener's transaction",
                    listenerId);
        }
    }

    void warnOfReplacedResult() {
        if (hasWarnedOfResult.compareAndSet(false, true)) {
            log.warn(
                    "Advice has replaced the result of listener '{}' after the commit of its inbox, so the original result is"
                            + " published. Put @Transactional on the method, and order that advice inside of the transaction",
                    listenerId);
        }
    }
}
