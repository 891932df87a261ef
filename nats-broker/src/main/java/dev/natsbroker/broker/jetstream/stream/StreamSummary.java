package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.store.StoreDamage;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a stream's state. Times are nanoseconds since the epoch, 0 for none.
 *
 * @param messages the number of messages
 * @param bytes their accounted size
 * @param firstSequence the oldest message, or last + 1
 * @param firstTimeNanos its time
 * @param lastSequence the highest sequence assigned
 * @param lastTimeNanos its time
 * @param subjectCount the number of subjects with messages
 * @param subjects messages by subject, sorted; null if not requested
 * @param deletedCount how many sequences between first and last are deleted
 * @param deleted the deleted sequences, ascending; null if not requested
 * @param damage what could not be read, or null
 */
public record StreamSummary(
        long messages,
        long bytes,
        long firstSequence,
        long firstTimeNanos,
        long lastSequence,
        long lastTimeNanos,
        long subjectCount,
        @Nullable Map<String, Long> subjects,
        long deletedCount,
        @Nullable List<Long> deleted,
        @Nullable StoreDamage damage) {}
