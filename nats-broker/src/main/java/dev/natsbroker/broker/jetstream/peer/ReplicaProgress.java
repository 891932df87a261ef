package dev.natsbroker.broker.jetstream.peer;

import java.util.Map;

/**
 * How complete a server's replica of a group is.
 *
 * @param completeAt the highest log index at which all of its streams were complete; -1 if there was none in this run
 * @param incomplete the number of missing messages of each incomplete stream, by store number
 */
public record ReplicaProgress(long completeAt, Map<Long, Long> incomplete) {
    /** For a replica that has not reported. */
    static final ReplicaProgress UNKNOWN = new ReplicaProgress(-1, Map.of());

    /** Copies the map. */
    public ReplicaProgress {
        incomplete = SortedMaps.copyOf(incomplete);
    }
}
