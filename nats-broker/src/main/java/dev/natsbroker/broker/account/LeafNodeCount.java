package dev.natsbroker.broker.account;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts an account's leaf node connections on this server, and on other servers as they report them. Thread-safe. */
public final class LeafNodeCount {
    /** Servers report their counts every 30 seconds. The report of a killed server must expire, so that its leaf nodes can connect elsewhere. */
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(70);

    private record Report(int count, long nanos) {}

    private final AtomicInteger here = new AtomicInteger();
    private final Map<String, Report> byServer = new ConcurrentHashMap<>();

    LeafNodeCount() {}

    /**
     * Counts a new local connection, unless the total across all servers has reached {@code max}.
     *
     * @param max negative for no limit
     */
    public boolean tryAdd(int max, long nowNanos) {
        int space = max < 0 ? Integer.MAX_VALUE : max - elsewhere(nowNanos);
        return here.getAndUpdate(count -> count < space ? count + 1 : count) < space;
    }

    /** Counts a closed local connection. */
    public void remove() {
        here.decrementAndGet();
    }

    /** The number on this server. */
    public int here() {
        return here.get();
    }

    /** Records the {@code count} that the server {@code serverId} reported. */
    public void reported(String serverId, int count, long nowNanos) {
        if (count > 0) {
            byServer.put(serverId, new Report(count, nowNanos));
        } else {
            byServer.remove(serverId);
        }
    }

    /** The number on all other servers. */
    public int elsewhere(long nowNanos) {
        byServer.values().removeIf(report -> nowNanos - report.nanos() > REPORT_NANOS);
        return byServer.values().stream().mapToInt(Report::count).sum();
    }
}
