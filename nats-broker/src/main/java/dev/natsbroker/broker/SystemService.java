package dev.natsbroker.broker;

import dev.natsbroker.broker.jetstream.model.Nuid;
import dev.natsbroker.broker.lane.LaneFailures;
import dev.natsbroker.broker.lane.LaneIntake;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.SharedPages;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.system.Administration;
import dev.natsbroker.broker.system.SystemServices;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** The services and events of the system account within a broker, with the thread that works on them. */
record SystemService(SystemServices services, ExecutorService worker) implements AutoCloseable {
    private static final long WAITING_BYTES_MAX = 16L << 20;
    private static final int WAITING_MESSAGES_MAX = 10_000;

    /** @param administration what requests can change */
    static SystemService start(
            BrokerView view,
            Machine machine,
            ControlLane control,
            SharedPages pages,
            RandomGenerator random,
            ServerLog log,
            LaneFailures failures,
            Administration administration) {
        ExecutorService worker = machine.occasionalThread("nats-system");
        LaneIntake intake = new LaneIntake(
                control.lane(),
                WAITING_MESSAGES_MAX,
                WAITING_BYTES_MAX,
                (receiver, failure) -> failures.report("A request to the server", failure));
        SystemServices services = new SystemServices(
                view,
                new SystemServices.Ways(control.lane(), intake, control.publishers()::of, worker),
                log,
                () -> pages.pagesOf(view, log),
                new Nuid(random)::next,
                machine.process(),
                administration);
        services.start();
        return new SystemService(services, worker);
    }

    /** Before the control lane ends, which the worker may be waiting for. */
    @Override
    public void close() {
        worker.shutdownNow();
        try {
            worker.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
