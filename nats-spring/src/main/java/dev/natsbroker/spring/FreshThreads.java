package dev.natsbroker.spring;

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

    public static Thread unstarted(Thread.Builder builder, Runnable work) {
        Thread thread = builder.inheritInheritableThreadLocals(false).unstarted(work);
        thread.setContextClassLoader(Thread.currentThread().getContextClassLoader());
        return thread;
    }
}
