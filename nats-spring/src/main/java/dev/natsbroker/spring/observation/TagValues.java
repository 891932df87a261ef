package dev.natsbroker.spring.observation;

import dev.natsbroker.spring.OneLineLogger;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;

/**
 * Limits the values of one tag, because a registry keeps a timer for each of them for ever. The first values stay, and all later ones become
 * {@code other}. Thread-safe.
 */
final class TagValues {
    private static final Logger log = OneLineLogger.of(TagValues.class);
    private static final String OTHER = "other";

    /** Enough for the names that an application declares. */
    private static final int USUAL_MAX = 1000;

    private final Set<String> known = ConcurrentHashMap.newKeySet();
    private final Object lock = new Object();
    private final String what;
    private final int max;
    private volatile boolean hasOverflowed;

    /** {@code what} names the values in the log, in the plural. */
    TagValues(String what) {
        this(what, USUAL_MAX);
    }

    TagValues(String what, int max) {
        this.what = what;
        this.max = max;
    }

    /** The tag's value for {@code name}. It neither allocates nor locks, except for a new name below the limit. */
    String of(String name) {
        boolean isFull = hasOverflowed; // read first, since names are added until it is set
        return known.contains(name) || (!isFull && add(name)) ? name : OTHER;
    }

    private boolean add(String name) {
        synchronized (lock) {
            if (known.size() < max || known.contains(name)) {
                known.add(name);
                return true;
            }
            if (!hasOverflowed) {
                hasOverflowed = true;
                log.info("Observations have seen {} {}; '{}' and further ones are tagged '{}'", max, what, name, OTHER);
            }
            return false;
        }
    }
}
