package dev.natsbroker.bench.faults;

/**
 * One call on a key, and how it ended.
 *
 * @param expected the revision that a write was to replace, which somebody had seen before the call; 0 for none
 * @param value what was read or written; no two writes have the same
 * @param revision that of the value, if the answer told it; 0 for a key without a value
 */
record KeyCall(Kind kind, long expected, String value, long revision, long beginNanos, long endNanos) {

    enum Kind {
        READ,
        WRITTEN,
        /** The key had another revision than the expected one. */
        REFUSED,
        /** A write that may take effect at any later time, or never. */
        IN_DOUBT
    }
}
