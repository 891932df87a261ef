package dev.natsbroker.spring.cache;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A cache key, or a value within one.
 *
 * @param parts those of a set or a map are sorted
 * @param fields for an object or a map's entry, the name of each part
 * @param digest the same for equal values, in every JVM
 */
record KeyPart(@Nullable Object value, Kind kind, List<KeyPart> parts, List<String> fields, String digest) {
    enum Kind {
        /** Has no parts. */
        SINGLE,
        /** Refers to a part that contains it. */
        CYCLE,
        ARGUMENTS,
        ARRAY,
        LIST,
        SET,
        /** A collection that is neither a list nor a set. */
        COLLECTION,
        MAP,
        ENTRY,
        OPTIONAL,
        /** Its parts are its fields. */
        OBJECT
    }
}
