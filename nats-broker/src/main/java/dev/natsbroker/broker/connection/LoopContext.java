package dev.natsbroker.broker.connection;

import io.netty.channel.EventLoop;

/**
 * What a program for version 0.1.0 can read of an element of {@code BrokerView.loops()}, under the name that it had then.
 *
 * @deprecated use the meters {@code nats.broker.loop.*} or the page {@code /varz}
 */
@Deprecated(since = "0.3.0")
public abstract class LoopContext {
    protected LoopContext() {}

    /** The loop itself. */
    public abstract EventLoop eventLoop();

    /** Its position among the loops of the broker. */
    public abstract int index();

    /** Its traffic. */
    public abstract LoopCounters counters();
}
