package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.takeover.format.AssignedStream;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Which member of a cluster converts which stream. Every member derives the same plan from the same reports.
 *
 * @param members the servers whose files were compared
 * @param streams the streams by the server that converts them; empty once the cluster serves all
 * @param remarks a sentence for each stream that is left out
 * @param isComplete whether the cluster serves all streams
 */
public record TakeoverPlan(
        List<String> members, Map<String, List<AssignedStream>> streams, List<String> remarks, boolean isComplete) {

    /** The plan for the reports of all members, by server name. */
    public static TakeoverPlan of(Map<String, MemberReport> reports) {
        return new ReplicaComparison(reports).plan();
    }

    /** The short hashes of the members that have yet to report. */
    public static Set<String> missingFrom(Map<String, MemberReport> reports) {
        Set<String> missing = ReplicaComparison.peersOf(reports);
        reports.keySet().forEach(server -> missing.remove(ShortHash.of(server)));
        return missing;
    }

    public List<AssignedStream> streamsOf(String server) {
        return streams.getOrDefault(server, List.of());
    }

    TakeoverPlan completed() {
        return new TakeoverPlan(members, Map.of(), List.of(), true);
    }
}
