package dev.natsbroker.broker.account;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** How many leaf node connections an account has here, and on other servers as far as these have told. Thread-safe. */
public final class LeafNodeCount {
    /** Servers repeat their numbers every 30 seconds. The leaf nodes of one that was killed need their places to connect elsewhere. */
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(70);

    private record Report(int count, long nanos) {}

    private final AtomicInteger here = new AtomicInteger();
    private final Map<String, Report> byServer = new ConcurrentHashMap<>();

    LeafNodeCount() {}

    /**
     * Counts one more here, unless all servers together have {@code max} already.
     *
     * @param max negative for no limit
     */
    public boolean tryAdd(int max, long nowNanos) {
        int space = max < 0 ? Integer.MAX_VALUE : max - elsewhere(nowNanos);
        return here.getAndUpdate(count -> count < space ? count + 1 : count) < space;
    }

    /** Counts one less here. */
    public void remove() {
        here.decrementAndGet();
    }

    /** The number on this server. */
    public int here() {
        return here.get();
    }

    /** The server with the id {@code serverId} says that it has {@code count}. */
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
