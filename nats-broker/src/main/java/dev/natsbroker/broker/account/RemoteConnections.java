package dev.natsbroker.broker.account;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Counts an account's clients on other servers, as those servers report them. Thread-safe. */
public final class RemoteConnections {
    private final Map<String, Integer> byServer = new ConcurrentHashMap<>();
    private volatile int total;

    /** Records that the server {@code serverId} has {@code count} clients of the account. */
    public void set(String serverId, int count) {
        if (count == 0) {
            byServer.remove(serverId);
        } else {
            byServer.put(serverId, count);
        }
        total = byServer.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** The number on all other servers. */
    public int total() {
        return total;
    }
}
