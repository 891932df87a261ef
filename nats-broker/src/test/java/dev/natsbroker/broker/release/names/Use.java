package dev.natsbroker.broker.release.names;

import java.util.Locale;

/** What happens to a document, which decides how long its names must stay. */
enum Use {
    /** Every later release must read it. It may be sent as well. */
    STORED,
    /** Only the next release must read it. */
    SENT;

    static Use of(String word) {
        return valueOf(word.toUpperCase(Locale.ROOT));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
