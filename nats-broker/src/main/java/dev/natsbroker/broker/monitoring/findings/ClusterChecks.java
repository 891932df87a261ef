package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.cluster.ClusterFigures;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.peer.OutdatedServer;
import dev.natsbroker.broker.operation.OperationStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks the servers of a JetStream cluster, its meta group, and the replicas on this server. */
record ClusterChecks(Inspection inspection, ClusterFigures cluster, AssetInventory inventory) {
    private static final Duration STALLED_MOVE = Duration.ofMinutes(1);
    private static final Set<String> MOVES = Set.of("step-down", "move", "move in place");

    void run() {
        cluster.outdatedServers().forEach(this::outdated);
        if (inventory.removed().contains(self())) {
            inspection.addImpairment(removal(self()));
            return; // its catalog is outdated once it has lost its vote
        }
        if (inventory.offline().containsKey(self())) {
            ownDelay();
            return;
        }
        meta();
        inventory.offline().keySet().stream()
                .filter(server -> !isOutdated(server) && !inventory.removed().contains(server))
                .forEach(this::offline);
        inventory.removed().stream()
                .filter(server -> !inventory.offline().containsKey(server))
                .forEach(server -> inspection.add(removal(server)));
        streams();
        cluster.operations().forEach(this::operation);
    }

    private void streams() {
        inventory.placements().forEach(stream -> new PlacementChecks(inspection, inventory, stream).run());
        cluster.catchingUp().forEach(this::catchingUp);
        Set<StreamKey> behind = cluster.catchingUp().stream()
                .map(replica -> new StreamKey(replica.account(), replica.stream()))
                .collect(Collectors.toSet());
        Set<StreamKey> outOfReach = outOfReach();
        cluster.streamProblems().forEach((stream, problem) -> {
            boolean mayWork = problem.equals(ClusterFigures.NO_GROUP_LEADER) && outOfReach.contains(stream);
            if (!behind.contains(stream) && !mayWork) {
                replica(stream, problem);
            }
        });
    }

    /** The streams that may have a leader which this server does not hear. */
    private Set<StreamKey> outOfReach() {
        return inventory.placements().stream()
                .filter(stream -> mayElectWithoutThis(stream.assignment().servers()))
                .map(StreamRecord::key)
                .collect(Collectors.toSet());
    }

    private boolean mayElectWithoutThis(List<String> servers) {
        long others = servers.stream()
                .filter(server -> !server.equals(self()))
                .filter(server -> !inventory.offline().containsKey(server)
                        || inventory.reach().mayRun(server))
                .count();
        return 2 * others > servers.size() && servers.stream().anyMatch(inventory.reach()::mayRun);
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
                    .remedy("Wait for it to catch up. If it does not, read its log, and restart it."));
        }
    }

    /** Whoever misses its own heartbeats cannot judge those of others. */
    private void ownDelay() {
        inspection.add(inspection
                .server()
                .warning(FindingKind.SERVER_SLOW, "is too slow to follow its cluster")
                .because("It is late with its own heartbeats, so it cannot tell which servers and streams work.")
                .remedy("Check its processor time, its heap and its disk."));
    }

    private void offline(String server) {
        Instant since = inspection.ago(inventory.silenceOf(server));
        if (inventory.reach().mayRun(server)) {
            inspection.addImpairment(cutOff(server).since(since));
        } else {
            inspection.add(down(server).since(since));
        }
    }

    private static Finding down(String server) {
        return Affected.server(server)
                .problem(FindingKind.SERVER_MISSING, "is down")
                .because("It is a member of the JetStream cluster, and sends no heartbeats.")
                .remedy(
                        "Start it, or repair the network. If it is gone for good, see \"JetStream clusters\" in the manual.");
    }

    private Finding cutOff(String server) {
        Finding finding = Affected.server(server)
                .called("Server " + self())
                .problem(FindingKind.SERVER_MISSING, "is cut off from " + server);
        return inventory.reach().running().contains(server)
                ? finding.because("Other servers hear " + server + ", but the clients of " + self()
                                + " cannot use the streams that it leads.")
                        .remedy(
                                "Repair the network between the two. Until then, give those streams a leader that both reach:"
                                        + " nats stream cluster step-down STREAM --preferred THIRD_SERVER")
                : finding.because("It hears no majority of its cluster, so it cannot tell whether " + server + " runs.")
                        .remedy("Check the network of " + self() + ", and start " + server + " if it has stopped.");
    }

    private static Finding removal(String server) {
        return Affected.server(server)
                .warning(FindingKind.SERVER_REMOVED, "runs, but was removed from the JetStream cluster")
                .because("It gets no streams, and fails its health check.")
                .remedy(
                        "When its streams have moved to other servers, stop it in lame duck mode. To have it join again, restart it.");
    }

    private void catchingUp(ClusterFigures.CatchUp replica) {
        inspection.add(ReplicaChecks.lagging(Affected.stream(replica.account(), replica.stream()), self())
                .because(shown(replica.reason())));
    }

    private void replica(StreamKey key, String problem) {
        Affected stream = Affected.stream(key.account(), key.name());
        inspection.add(
                problem.equals(ClusterFigures.NO_GROUP_LEADER)
                        ? PlacementChecks.withoutLeader(stream, "Its servers have not elected one.")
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
                    .remedy("Check the servers that it moves between, or "
                            + PlacementChecks.cancelling(operation.stream()))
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
