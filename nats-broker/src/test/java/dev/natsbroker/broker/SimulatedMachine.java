package dev.natsbroker.broker;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.EngineOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.monitoring.ProcessStats;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.server.BrokerRuntime;
import dev.natsbroker.broker.server.service.Environment;
import dev.natsbroker.broker.server.service.Interceptors;
import dev.natsbroker.broker.server.service.Machine;
import dev.natsbroker.broker.transport.Network;
import dev.natsbroker.broker.transport.simulation.SimulatedHost;
import dev.natsbroker.broker.vitals.HeapUse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Runs one broker with the threads and sockets of a {@link SimulatedHost}. */
public final class SimulatedMachine extends Machine {
    private final SimulatedHost host;
    private @Nullable Lane control;

    public SimulatedMachine(SimulatedHost host) {
        this.host = host;
    }

    /** Starts a broker; {@code options} must not ask for JetStream or monitoring, which have threads of their own. */
    public NatsBroker start(BrokerOptions options, BrokerClock clock, RandomGenerator random, ServerLog log) {
        BrokerRuntime runtime = new BrokerRuntime(
                options, new Environment(clock, random, log, Disk.system(), this, Interceptors.NONE), null);
        try {
            runtime.start(null);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new NatsBroker(runtime, next -> next);
    }

    /** Stops it on its control lane: anybody else would block the only thread while waiting for that lane. */
    public void stop(NatsBroker broker) {
        Objects.requireNonNull(control).execute(broker::stop);
        host.awaitEnd();
    }

    @Override
    public Network network(EngineOptions engine, BrokerClock clock, RandomGenerator random) {
        return host;
    }

    @Override
    public Lane lane(String name, BrokerClock clock, Consumer<Throwable> onFailure) {
        control = Lane.on(host.thread(name), name, clock, onFailure);
        return control;
    }

    /** Servers send these figures to each other, and a seed has to repeat every byte. */
    @Override
    public ProcessStats process() {
        return new ProcessStats(() -> 0, () -> 0, () -> 1, () -> 0);
    }

    @Override
    public HeapUse heap() {
        return new HeapUse(1, () -> 0, () -> 0);
    }

    @Override
    public ExecutorService thread(String name) {
        return host.thread(name);
    }

    @Override
    public ExecutorService occasionalThreads(String name, int count) {
        return host.thread(name);
    }
}
