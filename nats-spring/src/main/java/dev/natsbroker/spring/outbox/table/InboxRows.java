package dev.natsbroker.spring.outbox.table;

import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.ConcurrencyFailureException;

/**
 * The rows of the inbox for one message id, one for each origin. The first has the key that releases up to 0.5.0 use, so they recognize it. Their
 * rows name no origin, and count for all. Used in one transaction.
 */
public record InboxRows(Joined transaction, String consumer, String messageId) {
    private static final Pattern ORIGIN = Pattern.compile("from:(\\S+) ");

    /** Returns the key of the new row; null if the origin has one already. */
    public byte @Nullable [] insert(List<String> origin) {
        String label = origin.isEmpty() ? messageId : "from:" + String.join(",", origin) + " " + messageId;
        for (int index = 0; ; index++) {
            byte[] key = keyOf(index);
            if (insertIfAbsent(key, label)) {
                IntStream.range(0, index).mapToObj(this::keyOf).forEach(this::renew);
                return key;
            }
            if (origin.isEmpty() || isFrom(origin, key)) {
                return null;
            }
        }
    }

    private byte[] keyOf(int index) {
        return Columns.digest((index == 0 ? "" : index + "/") + consumer.length() + ":" + consumer + messageId);
    }

    private boolean insertIfAbsent(byte[] key, String label) {
        Tables tables = transaction.tables();
        String insert = "INSERT INTO " + tables.inbox() + " (id, consumer, message_id, created_at) VALUES (?, ?, ?, "
                + tables.dialect().now() + ")";
        return tables.insertIfAbsent(transaction.jdbc(), insert, key, Columns.label(consumer), Columns.label(label));
    }

    private boolean isFrom(List<String> origin, byte[] key) {
        String query = "SELECT message_id FROM " + transaction.tables().inbox() + " WHERE id = ?";
        var labels = transaction.jdbc().queryForList(query, String.class, new Object[] {key});
        requireRow(labels.size());
        Matcher recorded = ORIGIN.matcher(String.valueOf(labels.get(0)));
        return !recorded.lookingAt()
                || !Collections.disjoint(origin, List.of(recorded.group(1).split(",")));
    }

    /** A row is found only behind those before it, so they must not be pruned earlier. */
    private void renew(byte[] key) {
        Tables tables = transaction.tables();
        String update = "UPDATE " + tables.inbox() + " SET created_at = "
                + tables.dialect().now() + " WHERE id = ?";
        requireRow(transaction.jdbc().update(update, new Object[] {key}));
    }

    /** The row is newer than the transaction's snapshot, or was pruned meanwhile. The next transaction sees which. */
    private void requireRow(int found) {
        if (found == 0) {
            throw new ConcurrencyFailureException(
                    "Another transaction has changed the inbox's row of '" + messageId + "'");
        }
    }
}
