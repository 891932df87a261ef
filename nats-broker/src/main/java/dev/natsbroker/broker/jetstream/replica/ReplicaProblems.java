package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.runtime.ServerLog;
import org.jspecify.annotations.Nullable;

/** Logs a replica's problem once, and again when it is resolved. Owned by the replica's lane; callable from any thread. */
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

    /** Records a problem that lasts until the state has reached the index {@code committed} again. */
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

    /** Stops warning: failures caused by closing the replica need no action from the operator. */
    void silence() {
        isSilent = true;
    }
}
