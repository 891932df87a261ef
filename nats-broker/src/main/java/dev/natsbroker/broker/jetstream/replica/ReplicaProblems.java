package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.runtime.ServerLog;
import org.jspecify.annotations.Nullable;

/** Tells the operator once what is wrong with a replica, and when that is over. Owned by the replica's lane; any thread may ask. */
final class ReplicaProblems {
    private final ServerLog log;
    private final String subject;
    private volatile @Nullable String problem;
    private long overAt;
    private boolean isSilent;

    ReplicaProblems(ServerLog log, String group) {
        this.log = log;
        this.subject = Replica.logPrefix(group);
    }

    /** What is wrong, or null. */
    @Nullable
    String problem() {
        return problem;
    }

    /** Notes a problem that lasts until the state has reached the index {@code committed} again. */
    void report(String found, long committed) {
        if (!found.equals(problem) && !isSilent) {
            log.warn(subject + found);
        }
        problem = found;
        overAt = committed;
    }

    /** The state is sound, and holds the log up to {@code index}. */
    void reached(long index) {
        if (problem != null && index >= overAt) {
            log.info(subject + "works again");
            problem = null;
        }
    }

    /** Warns no more: what fails because the replica closes asks nothing of the operator. */
    void silence() {
        isSilent = true;
    }
}
