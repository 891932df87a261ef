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
        inspection.addImpairment(Affected.server(server.name())
                .problem(FindingKind.SERVER_TOO_OLD, "runs release " + server.release())
                .because(server.cause())
                .remedy(server.remedy()));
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
                    .because(problem + ". Either the cluster has no meta leader, or " + self()
                            + " cannot reach it. Clients of " + self() + " cannot create or change streams.")
                    .remedy("Start a majority of the JetStream servers if too few are running."
                            + " Otherwise check the routes: if /jsz on another server shows a meta leader, repair the link between"
                            + " that leader and " + self() + ", and connect clients to other servers until then."));
        } else if (problem != null) {
            inspection.addImpairment(
                    inspection
                            .server()
                            .problem(FindingKind.META_NOT_CURRENT, "is not current with its cluster")
                            .because(problem + '.')
                            .remedy(
                                    "Wait for it to catch up. If the finding persists, check the server's log, and restart the server."));
        }
    }

    /** Whoever misses its own heartbeats cannot judge those of others. */
    private void ownDelay() {
        inspection.add(inspection
                .server()
                .warning(FindingKind.SERVER_SLOW, "is too slow to follow its cluster")
                .because(
                        "The server is processing even its own heartbeats late, so it cannot tell which other servers and streams are available.")
                .remedy("Check the server for CPU overload or throttling, a full heap, and a slow disk."));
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
                .because("The server is a member of the JetStream cluster, but its heartbeats have stopped.")
                .remedy(
                        "Start it, or repair its network connection. If it is gone for good, see \"JetStream clusters\" in the manual.");
    }

    private Finding cutOff(String server) {
        Finding finding = Affected.server(server)
                .called("Server " + self())
                .problem(FindingKind.SERVER_MISSING, "is cut off from " + server);
        return inventory.reach().running().contains(server)
                ? finding.because("Other servers can reach " + server + ", but " + self() + " cannot. Clients of "
                                + self() + " cannot use the streams that " + server + " leads.")
                        .remedy(
                                "Repair the network between the two servers. Until then, connect to a third server and make it the"
                                        + " leader of those streams: `nats stream cluster step-down STREAM --preferred THIRD_SERVER`.")
                : finding.because("Server " + self()
                                + " cannot reach a majority of its cluster, so it cannot tell whether " + server
                                + " is running.")
                        .remedy("Check the network of " + self() + ", and start " + server + " if it has stopped.");
    }

    private static Finding removal(String server) {
        return Affected.server(server)
                .warning(FindingKind.SERVER_REMOVED, "runs, but was removed from the JetStream cluster")
                .because("No streams are placed on a removed server, and its health check fails.")
                .remedy(
                        "Wait until its streams have moved to other servers, then stop it with `nats-server --signal ldm`."
                                + " To have it join again, restart it.");
    }

    private void catchingUp(ClusterFigures.CatchUp replica) {
        inspection.add(ReplicaChecks.lagging(Affected.stream(replica.account(), replica.stream()), self())
                .because(shown(replica.reason())));
    }

    private void replica(StreamKey key, String problem) {
        Affected stream = Affected.stream(key.account(), key.name());
        inspection.add(
                problem.equals(ClusterFigures.NO_GROUP_LEADER)
                        ? PlacementChecks.withoutLeader(stream, "The stream's servers have not elected a leader.")
                        : stream.on(self())
                                .problem(FindingKind.STREAM_FAILED, "is unhealthy on " + self())
                                .because(shown(problem))
                                .remedy("Check the log and the disk of " + self() + '.'));
    }

    private void operation(OperationStatus operation) {
        Duration age = Duration.ofNanos(operation.stateAge());
        if (MOVES.contains(operation.kind()) && !operation.lastError().isEmpty() && age.compareTo(STALLED_MOVE) > 0) {
            inspection.add(Affected.stream(operation.account(), operation.stream())
                    .warning(FindingKind.MOVE_STALLED, "cannot finish its " + operation.kind())
                    .because(shown("the operation is waiting for " + operation.waitsFor() + ", and its last error was: "
                            + operation.lastError()))
                    .remedy("Check the logs of the stream's old and new servers, or "
                            + PlacementChecks.cancelling(operation.stream()))
                    .since(inspection.ago(age)));
        }
    }

    /** A reason may name the server's files, which are not for an account to see. */
    private String shown(String reason) {
        return inspection.isOfSystem()
                ? "The reason is: " + reason + '.'
                : "Only users of the system account can see the reason.";
    }

    private String self() {
        return inspection.view().serverName();
    }
}
