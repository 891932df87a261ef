package dev.natsbroker.broker.link;

/**
 * Traffic counted by one event loop. Written by that loop only, without synchronisation; whoever sums the loops up sees
 * values that are at most a moment old (a 64-bit JVM reads and writes a {@code long} in one piece).
 */
@SuppressWarnings("deprecation") // the superclass is its name in version 0.1.0
public final class LoopCounters extends dev.natsbroker.broker.connection.LoopCounters {
    private long inMessages;
    private long inBytes;
    long outMessages;
    long outBytes;

    /** Counts messages of a peer, with {@code bytes} of headers and payload in all. */
    public void received(int messages, long bytes) {
        inMessages += messages;
        inBytes += bytes;
    }

    /** Messages received from clients. */
    @Override
    public long inMessages() {
        return inMessages;
    }

    /** Headers and payload received from clients, in bytes. */
    @Override
    public long inBytes() {
        return inBytes;
    }

    /** Messages delivered to clients. */
    @Override
    public long outMessages() {
        return outMessages;
    }

    /** Headers and payload delivered to clients, in bytes. */
    @Override
    public long outBytes() {
        return outBytes;
    }
}
