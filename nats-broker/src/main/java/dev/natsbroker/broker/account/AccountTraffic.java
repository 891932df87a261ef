package dev.natsbroker.broker.account;

import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.PerThreadSlots;

/**
 * The traffic of an account that is not counted by an open client connection: messages to and from other servers, and those of closed clients.
 * Thread-safe: each thread has its own counters, so the sums may be slightly stale.
 */
public final class AccountTraffic {
    private static final int IN = 0;
    private static final int OUT = 2;
    private static final int PER_KIND = 4;
    private static final int SLOW_CONSUMERS = PER_KIND * ConnectionKind.values().length;

    /** The message count and the byte count for each connection kind and direction. */
    private final PerThreadSlots<long[]> counts = new PerThreadSlots<>(() -> new long[SLOW_CONSUMERS + 1]);

    /** Messages, and the bytes of their headers and payload. */
    public record Count(long messages, long bytes) {
        /** No traffic. */
        public static final Count NONE = new Count(0, 0);

        /** The sum of both. */
        public Count plus(Count other) {
            return new Count(messages + other.messages, bytes + other.bytes);
        }
    }

    AccountTraffic() {}

    /** Counts traffic received on a connection of {@code kind}. Called on the thread that owns {@code batch}. */
    public void countReceived(ConnectionKind kind, long messages, long bytes, DeliveryBatch batch) {
        count(kind.ordinal() * PER_KIND + IN, messages, bytes, batch);
    }

    /** Counts traffic sent on a connection of {@code kind}. Called on the thread that owns {@code batch}. */
    public void countSent(ConnectionKind kind, long messages, long bytes, DeliveryBatch batch) {
        count(kind.ordinal() * PER_KIND + OUT, messages, bytes, batch);
    }

    private void count(int at, long messages, long bytes, DeliveryBatch batch) {
        long[] own = counts.at(batch.index());
        own[at] += messages;
        own[at + 1] += bytes;
    }

    /** Counts a client that was closed as a slow consumer. */
    public void countSlowConsumer(DeliveryBatch batch) {
        counts.at(batch.index())[SLOW_CONSUMERS]++;
    }

    /** The traffic received on connections of {@code kind}. */
    public Count received(ConnectionKind kind) {
        return countAt(kind.ordinal() * PER_KIND + IN);
    }

    /** The traffic sent on connections of {@code kind}. */
    public Count sent(ConnectionKind kind) {
        return countAt(kind.ordinal() * PER_KIND + OUT);
    }

    /** The number of clients that were closed as slow consumers. */
    public long slowConsumers() {
        return sum(SLOW_CONSUMERS);
    }

    private Count countAt(int at) {
        return new Count(sum(at), sum(at + 1));
    }

    private long sum(int at) {
        long[] sum = {0};
        counts.forEach(own -> sum[0] += own[at]);
        return sum[0];
    }
}
