package dev.natsbroker.spring.debezium.resync;

import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The transactions whose changes a query has seen. A commit is in the log before it is visible, and long before if it waits for a standby.
 *
 * @param next the id from which none had ended
 * @param running the lower ids that had not
 */
public record Visibility(long next, Set<Long> running) {
    /** An id that seems further ahead is an old one, from before the ids wrapped around. */
    private static final int AHEAD_MAX = 1 << 29;

    /** From the text of PostgreSQL's snapshot, such as {@code 10:20:10,14}. */
    static Visibility parse(String snapshot) {
        String[] parts = snapshot.split("[:,]", -1);
        return new Visibility(
                Long.parseLong(parts[1]),
                Arrays.stream(parts)
                        .skip(2)
                        .filter(id -> !id.isEmpty())
                        .map(Long::valueOf)
                        .collect(Collectors.toSet()));
    }

    /** Whether it has seen the transaction with these low 32 bits, which are all that the log has. */
    public boolean sees(long transaction) {
        int ahead = (int) (transaction - next);
        return ahead < 0 ? !running.contains(next + ahead) : ahead > AHEAD_MAX;
    }
}
