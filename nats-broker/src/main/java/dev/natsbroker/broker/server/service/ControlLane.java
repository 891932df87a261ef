package dev.natsbroker.broker.server.service;

import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.lane.LaneFailures;
import dev.natsbroker.broker.lane.LaneIntake;
import dev.natsbroker.broker.link.LanePublisher;
import dev.natsbroker.broker.link.PublishingThreads;
import dev.natsbroker.broker.runtime.MemoryWatch;
import dev.natsbroker.broker.runtime.ServerLog;

/**
 * The lane for server-wide work that belongs to no connection or stream: the JetStream API, service latency tracking, and the accounts'
 * background work.
 *
 * @param lane runs the tasks
 * @param publishers publishes from this lane to the clients; flushed at the end of each batch of tasks
 * @param failures logs what tasks throw
 * @param log counts the messages that find its queues full
 */
public record ControlLane(Lane lane, LanePublisher publishers, LaneFailures failures, ServerLog log) {
    private static final int QUEUED_MESSAGES_MAX = 10_000;
    private static final long QUEUED_BYTES_MAX = 16L << 20;

    public static ControlLane start(Environment environment, PublishingThreads threads, MemoryWatch memory) {
        LaneFailures failures = new LaneFailures(environment.log(), memory);
        Lane lane = environment
                .machine()
                .lane(
                        "nats-control",
                        environment.clock(),
                        failure -> failures.report("A task of nats-control", failure));
        LanePublisher publishers = new LanePublisher(threads, environment.random());
        lane.execute(() -> lane.atBatchEnd(publishers::flush));
        lane.execute(() -> publishers.keepSweeping(lane.timers()));
        return new ControlLane(lane, publishers, failures, environment.log());
    }

    /** A bounded queue of messages for receivers on this lane; {@code what} names their work in the log if it fails. */
    public LaneIntake intake(String what) {
        return new LaneIntake(
                lane,
                log,
                QUEUED_MESSAGES_MAX,
                QUEUED_BYTES_MAX,
                (receiver, failure) -> failures.report(what, failure));
    }
}
