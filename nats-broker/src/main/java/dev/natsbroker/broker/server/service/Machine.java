package dev.natsbroker.broker.server.service;

import dev.natsbroker.broker.NatsBrokerBuilder;
import dev.natsbroker.broker.config.EngineOptions;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.monitoring.ProcessStats;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.HeapPlan;
import dev.natsbroker.broker.transport.EventLoops;
import dev.natsbroker.broker.transport.Network;
import dev.natsbroker.broker.vitals.HeapUse;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Provides the sockets and threads of core messaging: the system's, unless a subclass overrides them. There is no separate interface, because
 * each type adds startup time.
 */
public class Machine {
    private final @Nullable Duration electionTimeout;

    public Machine() {
        this(null);
    }

    /** @param electionTimeout see {@link NatsBrokerBuilder#electionTimeout}; null for the configured one */
    public Machine(@Nullable Duration electionTimeout) {
        this.electionTimeout = electionTimeout;
    }

    /** Runs in real time, as the network does, whichever clock the broker has. */
    public Duration electionTimeout(Duration configured) {
        return electionTimeout == null ? configured : electionTimeout;
    }

    /** The monotonic time in which the disk works, whichever clock the broker has. */
    public long nanoTime() {
        return System.nanoTime();
    }

    /** Starts the event loops. */
    public Network network(EngineOptions engine, BrokerClock clock, RandomGenerator random) {
        int count = engine.eventLoops() > 0
                ? engine.eventLoops()
                : EventLoops.automaticCount(Runtime.getRuntime().availableProcessors(), HeapPlan.loopsMax());
        return new EventLoops("nats", count, engine.transport() != EngineOptions.Transport.NIO, clock, random);
    }

    /** Starts a lane on its own thread, so that it blocks no event loop. */
    public Lane lane(String name, BrokerClock clock, Consumer<Throwable> onFailure) {
        return Lane.start(name, clock, onFailure);
    }

    /** A single-threaded executor whose thread starts with the first task and then stays. */
    public ExecutorService thread(String name) {
        return Executors.newSingleThreadExecutor(daemons(name));
    }

    /** A single-threaded executor whose thread exists only while there is work. */
    public ExecutorService occasionalThread(String name) {
        return occasionalThreads(name, 1);
    }

    /** An executor whose threads exist only while there is work. */
    public ExecutorService occasionalThreads(String name, int count) {
        ThreadPoolExecutor executor =
                new ThreadPoolExecutor(count, count, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), daemons(name));
        executor.allowCoreThreadTimeOut(true);
        executor.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy()); // the server is stopping
        return executor;
    }

    /** The memory and processor time that the server reports to others. */
    public ProcessStats process() {
        return ProcessStats.ofThisProcess();
    }

    /** The heap that the server watches. */
    public HeapUse heap() {
        return HeapUse.ofProcess();
    }

    private static ThreadFactory daemons(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }
}
