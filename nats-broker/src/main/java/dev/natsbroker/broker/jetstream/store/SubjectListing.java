package dev.natsbroker.broker.jetstream.store;

/**
 * Visits the subjects that match a filter, in steps and in no particular order. The store may change between steps: subjects added or removed
 * meanwhile may or may not be visited, and all others are visited once. The reported first sequences may be too low. Owned by the stream's lane.
 */
@FunctionalInterface
public interface SubjectListing {
    /**
     * Runs the next step.
     *
     * @param work the number of subjects to examine
     * @return whether there is more; false also if {@code totals} has stopped
     */
    boolean next(int work, SubjectTotals totals);

    /** Runs all remaining steps. */
    default void forEach(SubjectTotals totals) {
        while (next(Integer.MAX_VALUE, totals)) {}
    }
}
