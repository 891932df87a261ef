package dev.natsbroker.broker.jetstream.peer;

import java.util.Map;

/**
 * How complete a server's replica of a group is.
 *
 * @param completeAt the highest index of the log at which none of its streams has lacked anything; -1 if there was none in this run
 * @param incomplete the streams that lack something now, by the numbers of their stores, with how many messages
 */
public record ReplicaProgress(long completeAt, Map<Long, Long> incomplete) {
    /** Of a replica that nobody has heard of. */
    static final ReplicaProgress UNKNOWN = new ReplicaProgress(-1, Map.of());

    /** Of a server of version 0.2.0, which follows a log only when it has everything. */
    static final ReplicaProgress ALWAYS_COMPLETE = new ReplicaProgress(Long.MAX_VALUE, Map.of());

    /** Copies the map. */
    public ReplicaProgress {
        incomplete = Map.copyOf(incomplete);
    }
}
