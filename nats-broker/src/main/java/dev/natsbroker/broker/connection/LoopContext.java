package dev.natsbroker.broker.connection;

import io.netty.channel.EventLoop;

/**
 * The view of an element of {@code BrokerView.loops()} under its name in version 0.1.0, retained for code written against that version.
 *
 * @deprecated use the meters {@code nats.broker.loop.*} or the page {@code /varz}
 */
@Deprecated(since = "0.3.0")
public abstract class LoopContext {
    protected LoopContext() {}

    /** The Netty event loop. */
    public abstract EventLoop eventLoop();

    /** The index of the loop among the loops of the broker. */
    public abstract int index();

    /** The traffic counters of the loop. */
    public abstract LoopCounters counters();
}
