package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.takeover.format.AssignedStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Which member of a cluster converts which stream. One member derives it from the reports, and the others fetch it.
 *
 * @param members the servers whose files were compared
 * @param streams the streams by the server that converts them; empty once the cluster serves all
 * @param remarks a sentence for each stream that was deleted while a member with a copy was down
 * @param isComplete whether the cluster serves all streams
 * @param listsOmissions false in the plans of release 0.3.0, which lack the following components
 * @param orphans by server, the labels of its copies that are neither in the catalog nor known to be deleted
 * @param missing the labels of the streams that are in the catalog, but have not arrived from any member
 */
public record TakeoverPlan(
        List<String> members,
        Map<String, List<AssignedStream>> streams,
        List<String> remarks,
        boolean isComplete,
        boolean listsOmissions,
        Map<String, List<String>> orphans,
        List<String> missing) {

    public TakeoverPlan {
        orphans = Objects.requireNonNullElse(orphans, Map.of());
        missing = Objects.requireNonNullElse(missing, List.of());
    }

    /** The plan for the reports of all members, by server name. */
    public static TakeoverPlan of(Map<String, MemberReport> reports) {
        return new ReplicaComparison(reports).plan();
    }

    /** The server that makes the plan. */
    public static String authorFor(Map<String, MemberReport> reports) {
        return new ReplicaComparison(reports).firstMember();
    }

    /**
     * The members that have yet to report. One without streams is not needed once a majority has reported its catalog.
     *
     * @param skipped the names or peer ids of the members that the operator has given up
     */
    public static List<AwaitedMember> missingFrom(Map<String, MemberReport> reports, Set<String> skipped) {
        return ReplicaComparison.awaitedBy(reports).stream()
                .filter(member -> !isAmong(member.id(), skipped))
                .toList();
    }

    /** Whether one of these names or peer ids stands for the member with this peer id. */
    public static boolean isAmong(String id, Set<String> servers) {
        return servers.contains(id) || servers.stream().map(ShortHash::of).anyMatch(id::equals);
    }

    public List<AssignedStream> streamsOf(String server) {
        return streams.getOrDefault(server, List.of());
    }

    /** @param notArrived the labels of the planned streams that the cluster does not have */
    TakeoverPlan completed(List<String> notArrived) {
        List<String> all = Stream.concat(missing.stream(), notArrived.stream()).toList();
        return new TakeoverPlan(members, Map.of(), List.of(), true, listsOmissions, orphans, all);
    }
}
