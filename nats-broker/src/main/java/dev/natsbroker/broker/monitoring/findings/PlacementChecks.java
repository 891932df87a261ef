package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.meta.Move;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import java.util.List;

/**
 * Compares the servers of a stream with those that it should have. It reads the catalog, which also names the streams that no running server
 * has. Consumers need no check of their own, because each replica of a stream holds them all.
 */
record PlacementChecks(Inspection inspection, AssetInventory inventory, StreamRecord record) {

    static Finding withoutLeader(Affected stream, String cause) {
        return stream.problem(FindingKind.STREAM_NO_LEADER, "has no leader")
                .because(cause + " The stream cannot store or deliver messages.")
                .remedy(
                        "Start a majority of its servers, and check the network between them. If they are gone for good,"
                                + " see \"Lost quorum\" in the manual.");
    }

    static String cancelling(String stream) {
        return "cancel the move with a request to `$JS.API.STREAM.CANCEL_MOVE." + stream + "`.";
    }

    void run() {
        List<String> servers = record.assignment().servers();
        List<String> down = downOf(servers);
        if (2 * down.size() >= servers.size()) {
            inspection.add(withoutQuorum(down));
            return;
        }
        List<String> unheard = unheardOf(servers);
        if (2 * unheard.size() >= servers.size()) {
            inspection.add(outOfReach(unheard));
            return;
        }
        List<String> members = membersOf(servers);
        downOf(members).forEach(this::offline);
        if (members.size() < record.config().numReplicas()) {
            missing(members.size());
        }
        move();
    }

    /** Only the operator's removal of a server says that it will not return. */
    private Finding withoutQuorum(List<String> down) {
        Finding finding =
                withoutLeader(stream(), "These servers of the stream are down: " + String.join(", ", down) + '.');
        return membersOf(record.assignment().servers()).isEmpty()
                ? finding.remedy(
                        "All servers of the stream were removed from the cluster. Start them again, or delete the stream and restore a backup.")
                : finding;
    }

    private Finding outOfReach(List<String> unheard) {
        String self = inspection.view().serverName();
        return stream()
                .on(self)
                .problem(FindingKind.STREAM_NO_LEADER, "cannot be reached from " + self)
                .because("Server " + self + " receives no heartbeats from " + String.join(", ", unheard)
                        + ". The stream may still work for the clients of other servers.")
                .remedy("Check the network of " + self + ", and start the servers that have stopped.");
    }

    private void offline(String server) {
        inspection.add(stream()
                .part(server)
                .warning(FindingKind.REPLICA_OFFLINE, "lacks its replica on " + server)
                .because("That server is down, so the stream can tolerate fewer additional server failures.")
                .remedy("Start that server. The replica then catches up by itself.")
                .since(inspection.ago(inventory.silenceOf(server))));
    }

    private void missing(int present) {
        Finding finding = stream()
                .warning(
                        FindingKind.REPLICAS_MISSING,
                        "has " + present + " of "
                                + Phrases.count(record.config().numReplicas(), "replica"));
        String consequence =
                " With fewer replicas than num_replicas, the stream and its consumers tolerate fewer server failures.";
        Move move = record.move();
        if (move != null
                && membersOf(move.target().servers()).size() >= record.config().numReplicas()) {
            inspection.add(finding.because("The stream is being copied to "
                            + String.join(", ", move.target().servers()) + '.' + consequence)
                    .remedy("Wait for the copy to finish."));
        } else {
            inspection.add(finding.because(
                            "No other server in the cluster matches the stream's placement and has enough free storage."
                                    + consequence)
                    .remedy("Add such a server, and the missing replica is created there automatically."
                            + (present == 0 ? "" : " Or lower num_replicas to " + present + '.')));
        }
    }

    private void move() {
        Move move = record.move();
        String cancelling = cancelling(record.config().name());
        if (move == null && !record.evacuated().isEmpty()) {
            inspection.add(stream()
                    .warning(FindingKind.MOVE_STALLED, "cannot leave " + String.join(", ", record.evacuated()))
                    .because(
                            "The stream is being evacuated, but no other server matches its placement and has enough free storage.")
                    .remedy("Add such a server, or " + cancelling));
        } else if (move != null) {
            downOf(move.target().servers()).stream()
                    .filter(server -> !record.assignment().servers().contains(server))
                    .forEach(server -> inspection.add(stream()
                            .warning(FindingKind.MOVE_STALLED, "is moving to " + server + ", which is down")
                            .because(
                                    "If that server had started to copy the stream, the move waits until the server is back.")
                            .remedy("Start that server, or " + cancelling)));
        }
    }

    private List<String> downOf(List<String> servers) {
        return unheardOf(servers).stream()
                .filter(server -> !inventory.reach().unknown().contains(server))
                .toList();
    }

    /** Those that neither this server hears, nor one that it hears. */
    private List<String> unheardOf(List<String> servers) {
        return servers.stream()
                .filter(server -> inventory.offline().containsKey(server)
                        && !inventory.reach().running().contains(server))
                .toList();
    }

    /** A removed server is among those of a stream until the stream has moved. */
    private List<String> membersOf(List<String> servers) {
        return servers.stream()
                .filter(server -> !inventory.removed().contains(server))
                .toList();
    }

    private Affected stream() {
        return Affected.stream(record.account(), record.config().name());
    }
}
