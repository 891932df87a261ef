package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.runtime.ThreadCounts;
import dev.natsbroker.broker.transport.simulation.Line;
import dev.natsbroker.broker.transport.simulation.Scheduler;
import dev.natsbroker.broker.transport.simulation.SimulatedHost;
import dev.natsbroker.broker.transport.simulation.Wires;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Whole brokers and their clients in the thread of the test, without sockets and on virtual time. Nothing happens but while the test waits. */
final class SimulatedNetwork implements AutoCloseable {
    /** Longer than it takes to notice a dead connection, and than the longest pause between two attempts to connect. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    /** So much time passes between two looks at the servers. */
    private static final Duration STEP = Duration.ofMillis(250);

    private static final List<Duration> DELAYS = List.of(Duration.ZERO, Duration.ofMillis(1), Duration.ofMillis(60));

    private final Scheduler scheduler;
    private final Wires wires;
    private final Topology topology;
    private final SimulatedHost clients;

    private SimulatedNetwork(long seed, Function<Wires, Topology> shape) {
        RandomGenerator random = new SplittableRandom(seed);
        this.scheduler = new Scheduler(random);
        this.wires = new Wires(scheduler, DELAYS.get(random.nextInt(DELAYS.size())));
        this.topology = shape.apply(wires);
        ThreadCounts loops = new ThreadCounts(seed, "event loops");
        topology.servers().forEach(server -> server.takeLoopsFrom(loops));
        this.clients = wires.boot("clients", "192.0.2.200", 1);
    }

    /** A network whose servers are not started yet. */
    static SimulatedNetwork planned(long seed, Function<Wires, Topology> shape) {
        return new SimulatedNetwork(seed, shape);
    }

    /** A running cluster whose servers know the first one at the start. */
    static SimulatedNetwork ofCluster(int size) {
        return whole(wires -> Topology.ofCluster(wires, size, 1));
    }

    /** A running cluster of two servers that is connected to one of a single server. */
    static SimulatedNetwork ofTwoClusters() {
        return whole(Topology::ofTwoClusters);
    }

    /** A running network. */
    static SimulatedNetwork whole(Function<Wires, Topology> shape) {
        SimulatedNetwork network = planned(1, shape);
        network.heal();
        return network;
    }

    Scheduler scheduler() {
        return scheduler;
    }

    Topology topology() {
        return topology;
    }

    List<SimulatedServer> servers() {
        return topology.servers();
    }

    List<SimulatedServer> running() {
        return servers().stream().filter(SimulatedServer::isRunning).toList();
    }

    /** The connections between servers, the oldest first. */
    List<Line> lines() {
        return wires.lines().stream()
                .filter(line -> line.target().getPort() != SimulatedServer.CLIENT_PORT)
                .toList();
    }

    List<Line> linesBetween(SimulatedServer one, SimulatedServer other) {
        return lines().stream()
                .filter(line -> line.joins(one.address(), other.address()))
                .toList();
    }

    /** Lets nothing through between the two until {@link #heal}. */
    void separate(SimulatedServer one, SimulatedServer other) {
        wires.separate(one.address(), other.address());
    }

    /** From now on {@code name} stands for these servers. */
    void name(String name, List<SimulatedServer> named) {
        wires.name(name, named.stream().map(SimulatedServer::address).toArray(String[]::new));
    }

    SimulatedClient connect(String name, SimulatedServer server, String account) {
        SimulatedClient client = new SimulatedClient(name, server, account, scheduler);
        clients.dial(clients.contexts().get(0), server.address(), SimulatedServer.CLIENT_PORT, TIMEOUT, client);
        await("the connection of " + name, client::isConnected);
        return client;
    }

    /** Runs up to the very step after which {@code condition} holds. */
    void await(String what, BooleanSupplier condition) {
        if (!scheduler.runUntil(condition, TIMEOUT)) {
            throw new AssertionError("Waited in vain for " + what);
        }
    }

    /** Runs until all that was sent has arrived, and what follows from it. */
    void awaitQuiet() {
        await("a quiet network", scheduler::isQuiet);
    }

    /** Runs until the network is quiet and nothing is {@code wrong}. */
    void awaitNothing(Supplier<List<String>> wrong, Duration timeout) {
        long end = scheduler.nanoTime() + timeout.toNanos();
        awaitQuiet();
        while (!wrong.get().isEmpty()) {
            if (scheduler.nanoTime() >= end) {
                throw new AssertionError("Still wrong after " + timeout + ": " + wrong.get());
            }
            pass(STEP);
            awaitQuiet();
        }
    }

    void pass(Duration time) {
        scheduler.pass(time);
    }

    /** Starts all servers, lets everything through, and waits until all are connected who should be. Returns the time that passed. */
    Duration heal() {
        long start = scheduler.nanoTime();
        servers().stream().filter(server -> !server.isRunning()).forEach(SimulatedServer::start);
        wires.heal();
        awaitNothing(new ExpectedConnections(topology)::wrong, TIMEOUT);
        return Duration.ofNanos(scheduler.nanoTime() - start);
    }

    @Override
    public String toString() {
        return topology.toString();
    }

    @Override
    public void close() {
        clients.close();
        clients.awaitEnd();
        running().forEach(SimulatedServer::stop);
    }
}
