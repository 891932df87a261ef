package dev.natsbroker.spring.transaction;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apiguardian.api.API;

/**
 * The transactions that have ended since a moment on threads without a {@link TransactionWatch}. They may belong to any request, so a rollback counts
 * for a call only with evidence, and their commits are an upper bound of its own. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class OtherThreads {
    private static final AtomicLong COMMITS = new AtomicLong();
    private static final AtomicLong ROLLBACKS = new AtomicLong();
    private static final AtomicLong REACTIVE_ROLLBACKS = new AtomicLong();

    /** The number of the last rollback in a task, by the method that has that task as a lambda. */
    private static final Map<String, Long> ROLLBACKS_OF_TASKS = new ConcurrentHashMap<>();

    private final long commitsBefore = COMMITS.get();
    private final long rollbacksBefore = ROLLBACKS.get();
    private final long reactiveRollbacksBefore = REACTIVE_ROLLBACKS.get();

    private OtherThreads() {}

    public static OtherThreads fromNow() {
        return new OtherThreads();
    }

    static void note(boolean committed) {
        long number = (committed ? COMMITS : ROLLBACKS).incrementAndGet();
        if (!committed) {
            StackWalker.getInstance()
                    .walk(frames -> frames.filter(frame -> frame.getMethodName().startsWith("lambda$"))
                            .reduce((inner, outer) -> outer))
                    .ifPresent(task -> ROLLBACKS_OF_TASKS.put(
                            task.getClassName() + '.' + task.getMethodName().split("\\$", -1)[1], number));
        }
    }

    /** On any thread, since Spring does not tell whose a reactive transaction is. */
    static void noteReactiveRollback() {
        REACTIVE_ROLLBACKS.incrementAndGet();
    }

    long commits() {
        return COMMITS.get() - commitsBefore;
    }

    boolean haveRolledBack() {
        return ROLLBACKS.get() != rollbacksBefore;
    }

    boolean haveRolledBackReactively() {
        return REACTIVE_ROLLBACKS.get() != reactiveRollbacksBefore;
    }

    /** Whether the method that has thrown {@code exception} has begun a task that rolled back, or a cause was thrown in a transaction. */
    boolean haveRolledBackFor(Throwable exception, Collection<Throwable> causes) {
        return haveRolledBack()
                && (Stream.of(exception.getStackTrace())
                                .takeWhile(OtherThreads::isOfApplication)
                                .anyMatch(this::hasTaskThatRolledBack)
                        || causes.stream().anyMatch(OtherThreads::comesFromTransaction));
    }

    /** The frames from the reflective call of the method on are the same for other requests. */
    private static boolean isOfApplication(StackTraceElement frame) {
        return !"java.base".equals(frame.getModuleName());
    }

    private boolean hasTaskThatRolledBack(StackTraceElement method) {
        return ROLLBACKS_OF_TASKS.getOrDefault(method.getClassName() + '.' + method.getMethodName(), 0L)
                > rollbacksBefore;
    }

    private static boolean comesFromTransaction(Throwable failure) {
        return DatabaseFailures.anyCause(
                failure,
                cause -> Stream.of(cause.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().startsWith("org.springframework.transaction.")));
    }
}
