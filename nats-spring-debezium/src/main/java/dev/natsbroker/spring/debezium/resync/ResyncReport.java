package dev.natsbroker.spring.debezium.resync;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a resync has found. It is stored as JSON and shown by the actuator, so the names stay.
 *
 * @param rows how many it has read from the table
 * @param missing the rows that only the table had
 * @param different those with other values in the stream
 * @param extra those that only the stream had
 * @param unreadable those that cannot be decoded
 */
public record ResyncReport(
        Instant finished, boolean dryRun, long rows, Keys missing, Keys different, Keys extra, Keys unreadable) {

    /** Some rows, and the keys of the first hundred. */
    public record Keys(long count, List<String> first) {
        public static final Keys NONE = new Keys(0, List.of());
        private static final int LISTED_MAX = 100;

        public Keys plus(List<String> more) {
            return new Keys(
                    count + more.size(),
                    Stream.concat(first.stream(), more.stream())
                            .limit(LISTED_MAX)
                            .toList());
        }
    }

    /**
     * Why the stream is not in step after it; null if it is.
     *
     * @param needsAllRows false if the stream is meant to lack rows
     */
    public @Nullable String remainingDoubt(boolean needsAllRows) {
        if (unreadable.count() > 0) {
            return unreadable.count() + " of its rows cannot be decoded, such as that with the key "
                    + unreadable.first().get(0) + "; correct the values, or exclude the column, which the log names";
        }
        long wrong = different.count() + extra.count() + (needsAllRows ? missing.count() : 0);
        return dryRun && wrong > 0 ? "a dry run has found differences in " + wrong + " of its rows" : null;
    }
}
