package dev.natsbroker.spring.transaction;

import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apiguardian.api.API;

/**
 * The transactions that have ended since a moment on threads without a {@link TransactionWatch}. They may belong to any request, so they count
 * for a call only with evidence: they ran in one of its <i>tasks</i>. A task is named by the method that has the outermost lambda of the thread. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class OtherThreads {
    private static final int CAUSES_MAX = 32;
    private static final AtomicLong COMMITS = new AtomicLong();
    private static final AtomicLong ROLLBACKS = new AtomicLong();
    private static final AtomicLong REACTIVE_ROLLBACKS = new AtomicLong();

    /** Reading a thread's stack takes time, which is spent only while there is one of these. */
    private static final Set<OtherThreads> FOLLOWING_TASKS = ConcurrentHashMap.newKeySet();

    private final Set<String> rolledBackTasks = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> commitsOfTasks = new ConcurrentHashMap<>();

    private final long commitsBefore = COMMITS.get();
    private final long rollbacksBefore = ROLLBACKS.get();
    private final long reactiveRollbacksBefore = REACTIVE_ROLLBACKS.get();

    private OtherThreads() {}

    public static OtherThreads fromNow() {
        return new OtherThreads();
    }

    void followTasks() {
        FOLLOWING_TASKS.add(this);
    }

    void stopFollowingTasks() {
        FOLLOWING_TASKS.remove(this);
    }

    static void note(boolean committed) {
        (committed ? COMMITS : ROLLBACKS).incrementAndGet();
        if (FOLLOWING_TASKS.isEmpty()) {
            return;
        }
        String task = taskOf(Thread.currentThread().getStackTrace()).orElse("");
        for (OtherThreads each : FOLLOWING_TASKS) {
            if (committed) {
                each.commitsOfTasks.merge(task, 1L, Long::sum);
            } else {
                each.rolledBackTasks.add(task);
            }
        }
    }

    /** On any thread, since Spring does not tell whose a reactive transaction is. */
    static void noteReactiveRollback() {
        REACTIVE_ROLLBACKS.incrementAndGet();
    }

    /** An upper bound of those of a call. */
    long commits() {
        return COMMITS.get() - commitsBefore;
    }

    boolean haveRolledBack() {
        return ROLLBACKS.get() != rollbacksBefore;
    }

    boolean haveRolledBackReactively() {
        return REACTIVE_ROLLBACKS.get() != reactiveRollbacksBefore;
    }

    /** The tasks that the method which has thrown {@code exception} may have begun, and those in whose transaction a cause was thrown. */
    static Set<String> tasksOf(Throwable exception, Collection<Throwable> causes) {
        Set<String> tasks = new HashSet<>();
        Stream.of(exception.getStackTrace())
                .takeWhile(OtherThreads::isOfApplication)
                .forEach(frame -> tasks.add(frame.getClassName() + '.' + frame.getMethodName()));
        causes.stream()
                .flatMap(cause -> Stream.iterate(cause, Objects::nonNull, Throwable::getCause)
                        .limit(CAUSES_MAX))
                .forEach(cause -> taskOf(cause.getStackTrace()).ifPresent(tasks::add));
        return tasks;
    }

    boolean haveRolledBack(Set<String> tasks) {
        return tasks.stream().anyMatch(rolledBackTasks::contains);
    }

    long commitsOf(Set<String> tasks) {
        return tasks.stream()
                .mapToLong(task -> commitsOfTasks.getOrDefault(task, 0L))
                .sum();
    }

    /** The frames from the reflective call of the method on are the same for other requests. */
    private static boolean isOfApplication(StackTraceElement frame) {
        return !"java.base".equals(frame.getModuleName());
    }

    /** The task around a transaction, which is the empty text if no lambda names it; none outside of a transaction. */
    private static Optional<String> taskOf(StackTraceElement[] stack) {
        String task = "";
        for (int i = stack.length - 1; i >= 0; i--) {
            if (stack[i].getClassName().startsWith("org.springframework.transaction.")) {
                return Optional.of(task);
            }
            if (task.isEmpty() && stack[i].getMethodName().startsWith("lambda$")) {
                task = stack[i].getClassName() + '.' + stack[i].getMethodName().split("\\$", -1)[1];
            }
        }
        return Optional.empty();
    }
}
