package dev.natsbroker.broker.json;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An object that is put together member by member: its members vary, or it is only written and a record would merely copy them. They are written in the order in which
 * they were added. Not thread-safe.
 */
public final class JsonObject {

    /** @param name null for an object whose members are inlined */
    record Entry(@Nullable String name, @Nullable Object value) {}

    private final List<Entry> entries = new ArrayList<>();

    /** Adds a member, also if it is null. */
    public JsonObject with(String name, @Nullable Object value) {
        entries.add(new Entry(name, value));
        return this;
    }

    /** Adds a member unless it is null. */
    public JsonObject withNonNull(String name, @Nullable Object value) {
        return value == null ? this : with(name, value);
    }

    /** Adds a member unless it is null, empty, zero or false. */
    public JsonObject withNonEmpty(String name, @Nullable Object value) {
        return Member.isEmpty(value) ? this : with(name, value);
    }

    /** Adds all members of an object, as {@link Inline} does. */
    public JsonObject inline(Object object) {
        entries.add(new Entry(null, object));
        return this;
    }

    List<Entry> entries() {
        return entries;
    }
}
