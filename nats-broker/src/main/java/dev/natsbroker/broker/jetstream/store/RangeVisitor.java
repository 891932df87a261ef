package dev.natsbroker.broker.jetstream.store;

/** Visits ranges of sequences. */
@FunctionalInterface
public interface RangeVisitor {
    /** Visits one range, both ends inclusive. */
    void range(long from, long to);
}
