package dev.natsbroker.bench.faults;

/**
 * One operation on a key, and its outcome.
 *
 * @param expected the revision that a write was to replace, which a client had seen before the call; 0 for none
 * @param value the value read or written; unique for each write
 * @param revision the revision of the value, if the response included it; 0 for a key without a value
 */
record KeyCall(Kind kind, long expected, String value, long revision, long beginNanos, long endNanos) {

    enum Kind {
        READ,
        WRITTEN,
        /** The key's revision differed from the expected one. */
        REFUSED,
        /** A write that may take effect at any later time, or never. */
        IN_DOUBT
    }
}
