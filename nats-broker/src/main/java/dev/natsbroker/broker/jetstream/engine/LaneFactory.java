package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.account.AccountPublishers;
import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.jetstream.engine.log.BacklogSpace;
import dev.natsbroker.broker.jetstream.engine.log.LaneLog;
import dev.natsbroker.broker.jetstream.engine.storage.LaneResources;
import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.stream.core.CommitQueue;
import dev.natsbroker.broker.jetstream.stream.core.StreamServices;
import dev.natsbroker.broker.lane.IntakeGroup;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.lane.LaneFailures;
import dev.natsbroker.broker.lane.LaneHost;
import dev.natsbroker.broker.lane.LaneIntake;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.HeapPlan;
import dev.natsbroker.broker.runtime.MemoryWatch;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Creates lanes and their intakes.
 *
 * @param options the limits of a lane's queue
 * @param hosts the event loops, on which lanes run unless the options specify dedicated threads
 * @param publishers creates a publisher to the clients for each lane
 * @param clock the broker's clock
 * @param random seeds the lanes' own random generators
 * @param log receives failures of tasks
 * @param interceptor may wrap the receivers on the lanes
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
    private static final long BUFFERED_LEAST = 16L << 20;

    List<LaneResources> lanes() {
        List<LaneResources> lanes = new ArrayList<>();
        IntakeGroup intakes = new IntakeGroup(publishers.size(), HeapPlan.spareBatches());
        for (int i = 0; i < publishers.size(); i++) {
            Lane lane = options.lanes() > 0 ? lane("nats-js-" + i) : hosted("nats-js-" + i, hosts.get(i));
            RandomGenerator own = new SplittableRandom(random.nextLong());
            StreamServices shared = new StreamServices(lane, intake(lane, intakes), commitsOf(lane), clock, own, log);
            LaneLog local = new LaneLog(i, shared.withCommits(commitsOf(lane)), log);
            local.countIn(memory.budget());
            lanes.add(new LaneResources(i, shared, local, publishers.get(i)));
        }
        return lanes;
    }

    CommitQueue commitsOf(Lane lane) {
        return new CommitQueue(failure -> report("a response of " + lane, failure));
    }

    /** How many lanes there will be: as many threads as the options specify, or else one for each event loop, if the heap is large enough. */
    public static int laneCount(JetStreamOptions options, int loops) {
        return options.lanes() > 0 ? options.lanes() : Math.min(loops, HeapPlan.lanesMax());
    }

    /** A lane with a thread of its own that reports what its tasks throw. */
    public Lane lane(String name) {
        return Lane.start(name, clock, failure -> report("a task of " + name, failure));
    }

    private Lane hosted(String name, LaneHost host) {
        return Lane.on(host, name, clock, failure -> report("a task of " + name, failure));
    }

    /** Creates the intake that delivers messages to {@code lane}. */
    public LaneIntake intake(Lane lane) {
        return intake(lane, LaneIntake.groupOfOne());
    }

    private LaneIntake intake(Lane lane, IntakeGroup group) {
        LaneIntake intake = new LaneIntake(
                lane,
                log,
                options.maxBufferedMessages(),
                bufferedBytesMax(),
                (receiver, failure) -> report(receiver.getClass().getSimpleName() + " on " + lane, failure),
                interceptor::receiver,
                group);
        intake.countIn(memory.budget());
        return intake;
    }

    BacklogSpace backlogSpace() {
        BacklogSpace space = new BacklogSpace(bufferedBytesMax());
        space.countIn(memory.budget());
        return space;
    }

    private long bufferedBytesMax() {
        return Math.min(options.maxBufferedBytes(), Math.max(BUFFERED_LEAST, HeapPlan.WAITING_PUBLISHES.limit()));
    }

    private void report(String who, Throwable failure) {
        if (!(failure instanceof MissingMessageException)) { // the store has already reported a missing message
            new LaneFailures(log, memory).report("JetStream: " + who, failure);
        }
    }
}
