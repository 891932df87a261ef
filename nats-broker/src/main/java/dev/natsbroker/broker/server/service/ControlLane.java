package dev.natsbroker.broker.server.service;

import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.lane.LaneFailures;
import dev.natsbroker.broker.lane.LaneIntake;
import dev.natsbroker.broker.link.LanePublisher;
import dev.natsbroker.broker.link.PublishingThreads;
import dev.natsbroker.broker.runtime.MemoryWatch;

/**
 * The thread for what concerns the server as a whole and not one connection or stream: the API of JetStream, measurements of services, and
 * what accounts need beside their clients.
 *
 * @param lane runs the tasks
 * @param publishers the way from there to the clients; what was published leaves at the end of each batch of tasks
 * @param failures logs what tasks throw
 */
public record ControlLane(Lane lane, LanePublisher publishers, LaneFailures failures) {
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
        return new ControlLane(lane, publishers, failures);
    }

    /** A bounded queue of messages for receivers on this lane; {@code what} names their work in the log if it fails. */
    public LaneIntake intake(String what) {
        return new LaneIntake(
                lane, QUEUED_MESSAGES_MAX, QUEUED_BYTES_MAX, (receiver, failure) -> failures.report(what, failure));
    }
}
