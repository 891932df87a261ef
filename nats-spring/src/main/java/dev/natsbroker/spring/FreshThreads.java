package dev.natsbroker.spring;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apiguardian.api.API;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * Makes the starter's threads. They serve all users, so they inherit no thread-local value, such as the login or tenant of whoever happens to
 * start them. They keep that thread's class loader, which finds the application's classes. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
@SuppressWarnings("serial")
public final class FreshThreads extends CustomizableThreadFactory {
    public FreshThreads(String prefix) {
        super(prefix);
    }

    @Override
    public Thread createThread(Runnable work) {
        return unstarted(
                Thread.ofPlatform()
                        .name(nextThreadName())
                        .priority(getThreadPriority())
                        .daemon(isDaemon()),
                work);
    }

    /** Runs a task that only starts threads after a delay. They get the class loader of the caller, rather than that of the JDK's timer. */
    public static void startLater(Duration delay, Runnable starting) {
        ClassLoader classes = Thread.currentThread().getContextClassLoader();
        Executor onTimer = CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, Runnable::run);
        onTimer.execute(() -> {
            Thread timer = Thread.currentThread();
            ClassLoader before = timer.getContextClassLoader();
            timer.setContextClassLoader(classes);
            try {
                starting.run();
            } finally {
                timer.setContextClassLoader(before);
            }
        });
    }

    public static Thread unstarted(Thread.Builder builder, Runnable work) {
        Thread thread = builder.inheritInheritableThreadLocals(false).unstarted(work);
        thread.setContextClassLoader(Thread.currentThread().getContextClassLoader());
        return thread;
    }
}
