package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.outbox.table.OutboxRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one statement has found in the outbox.
 *
 * @param due the rows that may be sent now, the oldest first; each comes with all earlier rows of its key
 * @param hasMore whether the table may have more such rows
 * @param isLeased whether another relay has the lease; only known if there are rows
 */
record Poll(List<Row> due, boolean hasMore, boolean isLeased) {
    /** With more rows than these, the statements of the lease cost little for each. */
    static final int MAX_ROWS = 32;

    /**
     * One row.
     *
     * @param isHeld whether it is parked, or its next attempt is not due
     * @param wasAttempted whether a relay has recorded an attempt, so that the instance which committed it has no part in it any more
     * @param message null unless the row may be one of this instance
     */
    record Row(
            long id,
            long keyHash,
            boolean isHeld,
            boolean wasAttempted,
            @Nullable OutboxRow message) {}
}
