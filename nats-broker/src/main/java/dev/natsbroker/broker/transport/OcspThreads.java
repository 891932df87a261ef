package dev.natsbroker.broker.transport;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Verifies certificate chains and OCSP responses, which must neither block an event loop nor wait for an application's jobs in the common pool. */
final class OcspThreads {
    /** Its threads end when they are idle. The handshakes that are open limit its queue. */
    static final Executor SHARED = create();

    private OcspThreads() {}

    private static Executor create() {
        int count = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                count,
                count,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().name("nats-ocsp-", 1).daemon().factory());
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }
}
