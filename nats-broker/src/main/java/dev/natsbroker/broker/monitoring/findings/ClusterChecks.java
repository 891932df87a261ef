package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.cluster.ClusterFigures;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.peer.OutdatedServer;
import dev.natsbroker.broker.operation.OperationStatus;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks the meta group, and the servers of replicated streams. The catalog also names the streams that no running server has. */
record ClusterChecks(Inspection inspection, ClusterFigures cluster, AssetInventory inventory) {
    private static final Duration STALLED_MOVE = Duration.ofMinutes(1);
    private static final Set<String> MOVES = Set.of("step-down", "move", "move in place");

    void run() {
        cluster.outdatedServers().forEach(this::outdated);
        meta();
        inventory.offline().keySet().stream()
                .filter(server -> !isOutdated(server))
                .forEach(this::offline);
        inventory.placements().forEach(this::placement);
        cluster.catchingUp().forEach(this::catchingUp);
        Set<StreamKey> behind = cluster.catchingUp().stream()
                .map(replica -> new StreamKey(replica.account(), replica.stream()))
                .collect(Collectors.toSet());
        cluster.streamProblems().forEach((stream, problem) -> {
            if (!behind.contains(stream)) {
                replica(stream, problem);
            }
        });
        cluster.operations().forEach(this::operation);
    }

    private void outdated(OutdatedServer server) {
        Finding finding = Affected.server(server.name())
                .finding(
                        server.isRefused() ? FindingSeverity.PROBLEM : FindingSeverity.WARNING,
                        FindingKind.SERVER_TOO_OLD,
                        "runs release " + server.release())
                .because(server.cause())
                .remedy(server.remedy());
        if (server.isRefused()) {
            inspection.addImpairment(finding);
        } else {
            inspection.add(finding);
        }
    }

    /** A refused server counts as offline, although it runs. */
    private boolean isOutdated(String name) {
        return cluster.outdatedServers().stream()
                .anyMatch(server -> server.name().equals(name));
    }

    private void meta() {
        String problem = cluster.metaProblem();
        ClusterFigures.Group meta = cluster.meta();
        if (meta == null || meta.leader().isEmpty()) {
            inspection.addImpairment(inspection
                    .server()
                    .problem(FindingKind.META_NO_LEADER, "has no meta leader")
                    .because(problem + ". Streams cannot be created or changed.")
                    .remedy("Start a majority of the JetStream servers, and check the routes between them."));
        } else if (problem != null) {
            inspection.addImpairment(inspection
                    .server()
                    .problem(FindingKind.META_NOT_CURRENT, "is not current with its cluster")
                    .because(problem + '.')
                    .remedy("Wait for it to catch up. If it does not, read its log."));
        }
    }

    private void offline(String server) {
        inspection.add(Affected.server(server)
                .problem(FindingKind.SERVER_MISSING, "is down")
                .because("It is a member of the JetStream cluster, and sends no heartbeats.")
                .remedy(
                        "Start it, or repair the network. If it is gone for good, use `nats server cluster peer-remove`.")
                .since(inspection.ago(inventory.silenceOf(server))));
    }

    private void placement(StreamRecord record) {
        List<String> servers = record.assignment().servers();
        List<String> down =
                servers.stream().filter(inventory.offline()::containsKey).toList();
        Affected stream = Affected.stream(record.account(), record.config().name());
        if (2 * down.size() >= servers.size()) {
            inspection.add(withoutLeader(stream, "Of its servers, these are down: " + String.join(", ", down) + '.'));
            return;
        }
        for (String server : down) {
            inspection.add(stream.part(server)
                    .warning(FindingKind.REPLICA_OFFLINE, "lacks its replica on " + server)
                    .because("That server is down, so the stream tolerates one failure less.")
                    .remedy("Start that server, or move the replica.")
                    .since(inspection.ago(inventory.silenceOf(server))));
        }
    }

    private static Finding withoutLeader(Affected stream, String cause) {
        return stream.problem(FindingKind.STREAM_NO_LEADER, "has no leader")
                .because(cause + " It accepts and delivers nothing.")
                .remedy("Start a majority of its servers, and check the network between them.");
    }

    private void catchingUp(ClusterFigures.CatchUp replica) {
        inspection.add(ReplicaChecks.lagging(Affected.stream(replica.account(), replica.stream()), self())
                .because(shown(replica.reason())));
    }

    private void replica(StreamKey key, String problem) {
        Affected stream = Affected.stream(key.account(), key.name());
        inspection.add(
                problem.equals(ClusterFigures.NO_GROUP_LEADER)
                        ? withoutLeader(stream, "Its servers have not elected one.")
                        : stream.on(self())
                                .problem(FindingKind.STREAM_FAILED, "is unhealthy on " + self())
                                .because(shown(problem))
                                .remedy("Read that server's log, and check its disk."));
    }

    private void operation(OperationStatus operation) {
        Duration age = Duration.ofNanos(operation.stateAge());
        if (MOVES.contains(operation.kind()) && !operation.lastError().isEmpty() && age.compareTo(STALLED_MOVE) > 0) {
            inspection.add(Affected.stream(operation.account(), operation.stream())
                    .warning(FindingKind.MOVE_STALLED, "does not finish its " + operation.kind())
                    .because(shown("it waits for " + operation.waitsFor() + ", after: " + operation.lastError()))
                    .remedy("Check the servers that it moves between, or cancel the move.")
                    .since(inspection.ago(age)));
        }
    }

    /** A reason may name the server's files, which are not for an account to see. */
    private String shown(String reason) {
        return inspection.isOfSystem() ? "The reason is: " + reason + '.' : "The operator sees the reason.";
    }

    private String self() {
        return inspection.view().serverName();
    }
}
