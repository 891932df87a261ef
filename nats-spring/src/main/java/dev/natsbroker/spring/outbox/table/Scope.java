package dev.natsbroker.spring.outbox.table;

import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Where the outbox's rows are, now and in future: each is above the mark, or has one of the keys.
 *
 * @param mark the SQL of the {@link LowWaterMark}; null if there is none
 */
public record Scope(@Nullable String mark, Set<Long> heldKeys) {
    public static final Scope WHOLE_TABLE = new Scope(null, Set.of());

    /**
     * PostgreSQL takes a range with a bound that it cannot know to be narrow, and so chooses an index whatever its statistics say.
     * Queries also order by the id: for a table that it takes to be empty, it would as soon read the whole index of the keys.
     */
    public String isAboveMark() {
        return mark == null ? "TRUE" : "id > (SELECT " + mark + ") AND id <= " + Long.MAX_VALUE;
    }

    /** What to select from for all rows of the table. Each held key is read as such a range, too. */
    public String allRowsOf(String table) {
        if (mark == null) {
            return table;
        }
        return "((SELECT * FROM " + table + " WHERE " + isNotHeld()
                + " ORDER BY id) UNION ALL SELECT of_key.* FROM unnest('{"
                + joined(heldKeys) + "}'::bigint[]) held, LATERAL (SELECT * FROM " + table
                + " WHERE key_hash BETWEEN held AND held OFFSET 0) of_key) all_rows";
    }

    /** A condition that the rows of all keys that are not held meet. */
    public String isNotHeld() {
        return heldKeys.isEmpty() ? isAboveMark() : isAboveMark() + " AND NOT " + isIn("key_hash", heldKeys);
    }

    public static String isIn(String column, Collection<Long> numbers) {
        return numbers.isEmpty() ? "FALSE" : column + " IN (" + joined(numbers) + ")";
    }

    private static String joined(Collection<Long> numbers) {
        return numbers.stream().map(Object::toString).collect(Collectors.joining(","));
    }
}
