package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.account.AccountPublishers;
import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.jetstream.engine.log.LaneLog;
import dev.natsbroker.broker.jetstream.engine.storage.LaneResources;
import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.stream.core.CommitQueue;
import dev.natsbroker.broker.jetstream.stream.core.StreamServices;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.lane.LaneFailures;
import dev.natsbroker.broker.lane.LaneHost;
import dev.natsbroker.broker.lane.LaneIntake;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.MemoryWatch;
import dev.natsbroker.broker.runtime.ProcessMemory;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Makes lanes with their intakes.
 *
 * @param options limits of what may wait for a lane
 * @param hosts the event loops, which lanes live on unless the options ask for threads
 * @param publishers the way to the clients for each lane, one for each
 * @param clock the broker's clock
 * @param random seeds the lanes' own sources of chance
 * @param log receives failures of tasks
 * @param interceptor may put itself before the receivers on the lanes
 * @param memory is notified when there is no memory left
 */
public record LaneFactory(
        JetStreamOptions options,
        List<? extends LaneHost> hosts,
        List<? extends AccountPublishers> publishers,
        BrokerClock clock,
        RandomGenerator random,
        ServerLog log,
        JetStreamInterceptor interceptor,
        MemoryWatch memory) {
    /** Messages that wait for a lane may take this part of the heap, or 16 MiB of a small one. */
    private static final int HEAP_SHARE = 8;

    private static final long BUFFERED_LEAST = 16L << 20;

    /** Lanes whose failures are only logged. */
    public LaneFactory(
            JetStreamOptions options,
            List<? extends LaneHost> hosts,
            List<? extends AccountPublishers> publishers,
            BrokerClock clock,
            RandomGenerator random,
            ServerLog log,
            JetStreamInterceptor interceptor) {
        this(options, hosts, publishers, clock, random, log, interceptor, new MemoryWatch(clock));
    }

    List<LaneResources> lanes() {
        List<LaneResources> lanes = new ArrayList<>();
        for (int i = 0; i < publishers.size(); i++) {
            Lane lane = options.lanes() > 0 ? lane("nats-js-" + i) : hosted("nats-js-" + i, hosts.get(i));
            // Java 17 finds generators by name through the thread's class loader, and not with every loader.
            RandomGenerator own = new SplittableRandom(random.nextLong());
            StreamServices shared = new StreamServices(lane, intake(lane), commitsOf(lane), clock, own, log);
            LaneLog local = new LaneLog(i, shared.withCommits(commitsOf(lane)), log);
            lanes.add(new LaneResources(i, shared, local, publishers.get(i)));
        }
        return lanes;
    }

    CommitQueue commitsOf(Lane lane) {
        return new CommitQueue(failure -> report("an answer of " + lane, failure));
    }

    /**
     * How many lanes there will be: one on each event loop, or as many threads as the options ask for.
     */
    public static int laneCount(JetStreamOptions options, int loops) {
        return options.lanes() > 0 ? options.lanes() : loops;
    }

    /** A lane with a thread of its own that reports what its tasks throw. */
    public Lane lane(String name) {
        return Lane.start(name, clock, failure -> report("a task of " + name, failure));
    }

    private Lane hosted(String name, LaneHost host) {
        return Lane.on(host, name, clock, failure -> report("a task of " + name, failure));
    }

    /** The way of messages to {@code lane}. */
    public LaneIntake intake(Lane lane) {
        return new LaneIntake(
                lane,
                options.maxBufferedMessages(),
                bufferedBytesMax(),
                (receiver, failure) -> report(receiver.getClass().getSimpleName() + " on " + lane, failure),
                interceptor::receiver);
    }

    long bufferedBytesMax() {
        return Math.min(options.maxBufferedBytes(), Math.max(BUFFERED_LEAST, ProcessMemory.heapMax() / HEAP_SHARE));
    }

    private void report(String who, Throwable failure) {
        if (!(failure instanceof MissingMessageException)) { // the store has reported that one
            new LaneFailures(log, memory).report("JetStream: " + who, failure);
        }
    }
}
