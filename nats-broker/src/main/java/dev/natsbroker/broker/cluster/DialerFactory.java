package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.link.LoopContext;
import java.util.List;

/** Creates the dialers of routes, of gateways or of leaf nodes, and spreads their connections over the event loops. Not thread-safe. */
public final class DialerFactory {
    private final PeerHost host;
    private int nextLoop;

    /** A factory for the loops of {@code host}. */
    public DialerFactory(PeerHost host) {
        this.host = host;
    }

    /**
     * Creates a dialer without starting it.
     *
     * @param delayNanos the reconnect delay
     * @param hasBackoff whether the delay doubles with each failed attempt
     */
    public Dialer create(long delayNanos, boolean hasBackoff, Dialer.Target target) {
        List<LoopContext> loops = host.network().contexts();
        LoopContext serving = loops.get(nextLoop++ % loops.size());
        return new Dialer(host.owner(), serving, host.network(), host.random(), delayNanos, hasBackoff, target);
    }
}
