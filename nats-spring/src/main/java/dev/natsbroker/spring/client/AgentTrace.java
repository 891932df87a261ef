package dev.natsbroker.spring.client;

import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * The trace in which OpenTelemetry's Java agent sees a call, for the work that another thread does for it later. Immutable.
 *
 * <p>Design note: an application with the agent need not have OpenTelemetry's API. But the agent wraps each task that is given to a JDK pool in the
 * current trace, and a pool that is shut down hands that wrapper to its rejection handler.
 */
public final class AgentTrace {
    public static final boolean HAS_AGENT =
            ClassUtils.isPresent("io.opentelemetry.javaagent.OpenTelemetryAgent", AgentTrace.class.getClassLoader());

    private static final AgentTrace NONE = new AgentTrace(null);

    /** Passes a task to or from the agent, on one thread. */
    private static final ThreadLocal<@Nullable Runnable> PASSED = new ThreadLocal<>();

    private final @Nullable Runnable wrapper;

    private AgentTrace(@Nullable Runnable wrapper) {
        this.wrapper = wrapper;
    }

    /** Allocates nothing without the agent. */
    public static AgentTrace current() {
        if (!HAS_AGENT) {
            return NONE;
        }
        Rejecting.POOL.execute(() -> takePassed().run());
        return new AgentTrace(takePassed());
    }

    private static Runnable takePassed() {
        Runnable task = Objects.requireNonNull(PASSED.get());
        PASSED.remove();
        return task;
    }

    /** A task that runs in this trace. If the call had none, it runs in the trace of its thread. */
    public Runnable wrap(Runnable task) {
        Runnable inTrace = wrapper;
        if (inTrace == null) {
            return task;
        }
        return () -> {
            PASSED.set(task);
            inTrace.run();
        };
    }

    /** An executor whose tasks run in this trace, whoever submits them. */
    public Executor on(Executor threads) {
        return wrapper == null ? threads : task -> threads.execute(wrap(task));
    }

    /** Loaded only with the agent. */
    private static final class Rejecting {
        static final ThreadPoolExecutor POOL = new ThreadPoolExecutor(
                0, 1, 0, TimeUnit.SECONDS, new SynchronousQueue<>(), (task, pool) -> PASSED.set(task));

        static {
            POOL.shutdown();
        }
    }
}
