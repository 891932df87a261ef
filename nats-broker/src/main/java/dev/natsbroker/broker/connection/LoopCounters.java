package dev.natsbroker.broker.connection;

/**
 * Traffic counted by one event loop, under its name in version 0.1.0.
 *
 * @deprecated use the meters or the page {@code /varz}
 */
@Deprecated(since = "0.3.0")
public abstract class LoopCounters {
    protected LoopCounters() {}

    /** Messages received from clients. */
    public abstract long inMessages();

    /** Headers and payload received from clients, in bytes. */
    public abstract long inBytes();

    /** Messages delivered to clients. */
    public abstract long outMessages();

    /** Headers and payload delivered to clients, in bytes. */
    public abstract long outBytes();
}
