package dev.natsbroker.spring;

import java.util.concurrent.atomic.AtomicLong;
import org.apiguardian.api.API;
import org.springframework.core.task.VirtualThreadTaskExecutor;

/**
 * Runs each task on a virtual thread that inherits nothing, like those of {@link FreshThreads}. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class FreshVirtualThreads extends VirtualThreadTaskExecutor {
    private final String prefix;
    private final AtomicLong started = new AtomicLong();

    public FreshVirtualThreads(String prefix) {
        super(prefix);
        this.prefix = prefix;
    }

    @Override
    public void execute(Runnable task) {
        FreshThreads.unstarted(Thread.ofVirtual().name(prefix + started.getAndIncrement()), task)
                .start();
    }
}
