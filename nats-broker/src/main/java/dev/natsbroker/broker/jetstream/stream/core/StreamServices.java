package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.lane.LaneIntake;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;

/**
 * The services that the streams of one log share on their lane. A lane may carry streams of several logs: each log has a {@link CommitQueue}
 * of its own, the rest is the same. Owned by the lane, except for {@link #lane} and {@link #intake}, which are thread-safe.
 *
 * @param lane the thread that owns the streams
 * @param intake delivers messages to it
 * @param commits responses that wait for the log
 * @param work runs the streams' long-running tasks
 * @param clock the broker's clock
 * @param random the source of random numbers
 * @param log the operational log
 * @param deadLetters counts the dead letters that streams have acknowledged; any thread may read it
 * @param queueDrops counts the messages that MQTT sessions have lost at their limits; any thread may read it
 */
public record StreamServices(
        Lane lane,
        LaneIntake intake,
        CommitQueue commits,
        IncrementalTasks work,
        BrokerClock clock,
        RandomGenerator random,
        ServerLog log,
        LongAdder deadLetters,
        LongAdder queueDrops) {

    /** Creates the services with a new, idle task runner. */
    public StreamServices(
            Lane lane,
            LaneIntake intake,
            CommitQueue commits,
            BrokerClock clock,
            RandomGenerator random,
            ServerLog log) {
        this(lane, intake, commits, new IncrementalTasks(lane), clock, random, log, new LongAdder(), new LongAdder());
    }

    /** Returns a copy for the streams of another log on this lane. */
    public StreamServices withCommits(CommitQueue others) {
        return new StreamServices(lane, intake, others, work, clock, random, log, deadLetters, queueDrops);
    }
}
