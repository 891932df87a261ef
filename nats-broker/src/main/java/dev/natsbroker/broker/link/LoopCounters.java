package dev.natsbroker.broker.link;

/**
 * Traffic counted by one event loop. Written by that loop only, without synchronization; readers may see slightly stale values (a 64-bit JVM
 * reads and writes a {@code long} atomically).
 */
public final class LoopCounters {
    private long inMessages;
    private long inBytes;
    long outMessages;
    long outBytes;

    /** Counts messages of a peer, with {@code bytes} of headers and payload in total. */
    public void received(int messages, long bytes) {
        inMessages += messages;
        inBytes += bytes;
    }

    /** Messages received from clients. */
    public long inMessages() {
        return inMessages;
    }

    /** Headers and payload received from clients, in bytes. */
    public long inBytes() {
        return inBytes;
    }

    /** Messages delivered to clients. */
    public long outMessages() {
        return outMessages;
    }

    /** Headers and payload delivered to clients, in bytes. */
    public long outBytes() {
        return outBytes;
    }
}
