package dev.natsbroker.spring.listener.jetstream.run;

import dev.natsbroker.spring.FreshThreads;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates schedulers for progress signals, each with one thread that exists only while a task is scheduled. */
public final class ListenerScheduler {
    private ListenerScheduler() {}

    /** Creates a scheduler that need not be closed. */
    public static ScheduledExecutorService create() {
        FreshThreads threads = new FreshThreads("nats-listener-watch-");
        threads.setDaemon(true);
        ScheduledThreadPoolExecutor scheduler = new ScheduledThreadPoolExecutor(1, threads);
        scheduler.setRemoveOnCancelPolicy(true);
        scheduler.setKeepAliveTime(1, TimeUnit.SECONDS);
        scheduler.allowCoreThreadTimeOut(true);
        return scheduler;
    }
}
