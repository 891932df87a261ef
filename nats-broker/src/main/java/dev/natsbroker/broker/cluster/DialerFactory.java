package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.transport.Network;
import java.util.List;
import java.util.random.RandomGenerator;

/** Creates the dialers of routes, of gateways or of leaf nodes, and spreads their connections over the event loops. Not thread-safe. */
public final class DialerFactory {
    private final List<LoopContext> loops;
    private final Network network;
    private final RandomGenerator random;
    private int nextLoop;

    /** A factory whose connections are served by {@code loops}; the first one owns the dialers. */
    public DialerFactory(List<LoopContext> loops, Network network, RandomGenerator random) {
        this.loops = loops;
        this.network = network;
        this.random = random;
    }

    /**
     * Creates a dialer without starting it.
     *
     * @param delayNanos the reconnect delay
     * @param hasBackoff whether the delay doubles with each failed attempt
     */
    public Dialer create(long delayNanos, boolean hasBackoff, Dialer.Target target) {
        LoopContext serving = loops.get(nextLoop++ % loops.size());
        return new Dialer(loops.get(0), serving, network, random, delayNanos, hasBackoff, target);
    }
}
