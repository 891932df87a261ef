package dev.natsbroker.broker.jetstream.api;

import java.util.HashMap;
import java.util.Map;

/**
 * A limit that all accounts share. One account may use all of it, as on a server that has no other. Beyond it is a reserve of a quarter, for
 * accounts that use less than a sixteenth. Owned by the control lane.
 */
final class SharedLimit {
    private final long max;
    private final Map<String, Long> ofAccounts = new HashMap<>();
    private long total;

    SharedLimit(long max) {
        this.max = max;
    }

    /** Whether there is room for {@code more}, for an account that has {@code own} of the {@code total}. */
    static boolean allows(long max, long total, long own, long more) {
        return total + more <= max || isInReserve(max, total, own, more);
    }

    /** The same by the rule of the reserve alone. */
    static boolean isInReserve(long max, long total, long own, long more) {
        return own < Math.max(1, max / 16) && own < total && total + more - max <= Math.max(1, max / 4);
    }

    boolean allows(String account, long more) {
        return allows(max, total, usedBy(account), more);
    }

    long usedBy(String account) {
        return ofAccounts.getOrDefault(account, 0L);
    }

    /** @param more negative for what the account no longer uses */
    void add(String account, long more) {
        total += more;
        ofAccounts.merge(account, more, Long::sum);
        ofAccounts.remove(account, 0L);
    }
}
