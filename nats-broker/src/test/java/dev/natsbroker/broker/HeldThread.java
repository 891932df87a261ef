package dev.natsbroker.broker;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.Slf4jLog;
import dev.natsbroker.broker.server.BrokerRuntime;
import dev.natsbroker.broker.server.service.Environment;
import dev.natsbroker.broker.server.service.Interceptors;
import dev.natsbroker.broker.server.service.Machine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A machine on which the threads of one name run only the tasks that a test allows. */
public final class HeldThread extends Machine {
    private final String held;
    private final Semaphore allowed = new Semaphore(0);

    public HeldThread(String name) {
        this.held = name;
    }

    public NatsBroker start(BrokerOptions options, BrokerClock clock) {
        return startOn(this, options, clock, new Random(1));
    }

    static NatsBroker startOn(Machine machine, BrokerOptions options, BrokerClock clock, Random random) {
        return startOn(machine, options, clock, random, new Slf4jLog());
    }

    static NatsBroker startOn(Machine machine, BrokerOptions options, BrokerClock clock, Random random, ServerLog log) {
        BrokerRuntime runtime = new BrokerRuntime(
                options, new Environment(clock, random, log, Disk.system(), machine, Interceptors.NONE), null);
        try {
            runtime.start(null);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new NatsBroker(runtime, next -> next);
    }

    public void allow(int tasks) {
        allowed.release(tasks);
    }

    public void awaitTask() {
        Await.until("a task of " + held, allowed::hasQueuedThreads);
    }

    @Override
    public ExecutorService thread(String name) {
        return occasionalThread(name);
    }

    @Override
    public ExecutorService occasionalThreads(String name, int count) {
        if (!name.equals(held)) {
            return super.occasionalThreads(name, count);
        }
        return new ThreadPoolExecutor(
                1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new ThreadPoolExecutor.DiscardPolicy()) {
            @Override
            protected void beforeExecute(Thread thread, Runnable task) {
                try {
                    allowed.acquire();
                } catch (InterruptedException stopping) {
                    thread.interrupt();
                }
            }
        };
    }
}
