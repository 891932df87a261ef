package dev.natsbroker.broker.jetstream.store;

/**
 * Work that is too long for one go: a thread that serves others, too, does it in steps and handles them in between. Owned by the stream's
 * lane.
 */
@FunctionalInterface
public interface IncrementalTask {
    /**
     * Goes on.
     *
     * @param work how much to do at most, in units of some hundred nanoseconds: a message is removed, a few are looked at. At least 1
     * @return how much of that was not needed, at least 1, if everything is done; 0 if there is more to do
     */
    int step(int work);

    /** Does everything that is left at once. */
    static void finish(IncrementalTask steps) {
        while (steps.step(Integer.MAX_VALUE) == 0) {}
    }
}
