package dev.natsbroker.broker;

import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.lane.LaneFailures;
import dev.natsbroker.broker.link.LanePublisher;
import dev.natsbroker.broker.link.PublishingThreads;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.util.random.RandomGenerator;

/**
 * The thread for what concerns the server as a whole and not one connection or stream: the API of JetStream, measurements of services, and
 * what accounts need beside their clients.
 *
 * @param lane runs the tasks
 * @param publishers the way from there to the clients; what was published leaves at the end of each batch of tasks
 */
record ControlLane(Lane lane, LanePublisher publishers) implements AutoCloseable {
    static ControlLane start(
            Machine machine,
            PublishingThreads threads,
            BrokerClock clock,
            RandomGenerator random,
            LaneFailures failures) {
        Lane lane = machine.lane("nats-control", clock, failure -> failures.report("A task of nats-control", failure));
        LanePublisher publishers = new LanePublisher(threads, random);
        lane.execute(() -> lane.atBatchEnd(publishers::flush));
        return new ControlLane(lane, publishers);
    }

    @Override
    public void close() {
        lane.close();
    }
}
