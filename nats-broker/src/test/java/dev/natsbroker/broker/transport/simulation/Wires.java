package dev.natsbroker.broker.transport.simulation;

import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.transport.Network;
import dev.natsbroker.broker.transport.SocketListener;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** What lies between {@link SimulatedHost}s: their connections, delays and partitions. */
public final class Wires {
    private static final int FIRST_FREE_PORT = 10_000;
    private static final int FREE_PORTS = 50_000;

    private final Scheduler scheduler;
    private final long delayNanosMax;
    private final Map<String, SimulatedHost> hosts = new HashMap<>();
    private final Map<String, Set<String>> separated = new HashMap<>();
    private final List<Line> lines = new ArrayList<>();
    private final Map<String, List<String>> names = new HashMap<>();
    private int portsTaken;

    /** @param delayMax how long a packet may take */
    public Wires(Scheduler scheduler, Duration delayMax) {
        this.scheduler = scheduler;
        this.delayNanosMax = delayMax.toNanos();
    }

    public Scheduler scheduler() {
        return scheduler;
    }

    /** A new process at {@code address}, which is numeric so that nobody asks for a name. */
    public SimulatedHost boot(String name, String address, int loops) {
        SimulatedHost host = new SimulatedHost(this, name, address, loops);
        hosts.put(address, host);
        return host;
    }

    /** Nothing leaves {@code host} any more, and nothing answers at its address until the next {@link #boot}. */
    public void unplug(SimulatedHost host) {
        hosts.remove(host.address());
        lines.forEach(line -> line.ends()
                .filter(end -> end.host() == host)
                .forEach(end -> line.from(end).silence()));
    }

    /** From now on {@code name} stands for these addresses; who dials it reaches the first one. */
    public void name(String name, String... addresses) {
        names.put(name, List.of(addresses));
    }

    List<String> addressesOf(String host) {
        return names.getOrDefault(host, List.of(host));
    }

    boolean isUp(String address) {
        return hosts.containsKey(address);
    }

    /** The connections with an open end, the oldest first. */
    public List<Line> lines() {
        lines.removeIf(line -> line.ends().noneMatch(Channel::isOpen));
        return List.copyOf(lines);
    }

    /** Lets nothing through between two addresses until {@link #heal}. */
    public void separate(String one, String other) {
        separated.computeIfAbsent(one, missing -> new HashSet<>()).add(other);
        separated.computeIfAbsent(other, missing -> new HashSet<>()).add(one);
    }

    boolean separates(String one, String other) {
        return separated.getOrDefault(one, Set.of()).contains(other);
    }

    /** Lets everything through again, also what has waited. */
    public void heal() {
        separated.clear();
        lines().forEach(Line::release);
    }

    long delayNanos() {
        return scheduler.random().nextLong(delayNanosMax + 1);
    }

    int freePort() {
        return FIRST_FREE_PORT + portsTaken++ % FREE_PORTS;
    }

    void connect(
            SimulatedHost from, LoopContext loop, String address, int port, Duration timeout, Network.Caller caller) {
        SimulatedHost to = hosts.get(address);
        if (to == null || !isUp(from.address()) || separates(from.address(), address)) {
            loop.schedule(() -> caller.failed("connection timed out"), timeout.toNanos(), TimeUnit.NANOSECONDS);
            return;
        }
        SocketListener.Acceptor acceptor = to.acceptorAt(port);
        if (acceptor == null) {
            caller.failed("Connection refused");
            return;
        }
        Line line = new Line(this, from, loop, to, port);
        lines.add(line);
        line.open(caller, acceptor);
    }
}
