package dev.natsbroker.broker.jetstream.store;

/** A long-running task that is split into steps, so that its thread can serve other work in between. Owned by the stream's lane. */
@FunctionalInterface
public interface IncrementalTask {
    /**
     * Runs the next step.
     *
     * @param work the budget, at least 1, in units of a few hundred nanoseconds: removing one message, or examining a few
     * @return the unused budget, at least 1, if the task is done; 0 if there is more to do
     */
    int step(int work);

    /** Runs all remaining steps. */
    static void finish(IncrementalTask steps) {
        while (steps.step(Integer.MAX_VALUE) == 0) {}
    }
}
