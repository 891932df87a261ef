package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.subject.Subjects;
import org.jspecify.annotations.Nullable;

/** Validates the handshake of a remote server, and decides whether its route is rejected. */
final class RouteChecks {
    /**
     * Marks a server of this implementation that has JetStream. A nats-server must not see it as a JetStream server, because it would expect
     * its vote in elections.
     */
    static final String JETSTREAM_FIELD = "jvm_jetstream";

    /** The name of such a server if it replicates streams with the others. */
    static final String REPLICA_FIELD = "jvm_replica";
    /**
     * Marks a server that, as a leaf node, serves the queue groups of a mapped message only if the hub chooses it. Any other serves its own
     * members from its own copy.
     */
    static final String IMPORT_GROUP_FIELD = "jvm_import_group";

    /** The INFO field of a server that knows the mark in the origin of an isolated leaf node's subscription. */
    static final String MARKS_ISOLATION_FIELD = "jvm_marks_isolation";

    private RouteChecks() {}

    /** Whether the server is a nats-server, which is written in Go. */
    static boolean isOfOtherKind(PeerHandshake said) {
        return said.text("go").startsWith("go");
    }

    /**
     * Returns why the route is rejected; null if it is accepted.
     *
     * @param own this server's INFO
     */
    static @Nullable RouteRejection rejection(PeerHandshake own, PeerHandshake said, RouteSettings settings) {
        if (said.serverId().isEmpty()) {
            return RouteRejection.logged("INFO without a server id", CloseReason.PROTOCOL_VIOLATION);
        }
        if (said.serverId().equals(own.serverId())) {
            return RouteRejection.silent("Detected route to self", CloseReason.DUPLICATE_ROUTE);
        }
        if (said.serverName().equals(own.serverName())) {
            return RouteRejection.logged(
                    "Remote server has a duplicate name: " + Subjects.quote(said.serverName()),
                    CloseReason.DUPLICATE_SERVER_NAME);
        }
        if (!ClusterName.of(own).agreesWith(ClusterName.of(said))) {
            return RouteRejection.logged(
                    "Rejecting connection, cluster name " + Subjects.quote(said.cluster()) + " does not match "
                            + Subjects.quote(own.cluster()),
                    CloseReason.CLUSTER_NAME_CONFLICT);
        }
        boolean isOtherStoring = said.is("jetstream") || said.is(JETSTREAM_FIELD);
        boolean areSharing =
                !own.text(REPLICA_FIELD).isEmpty() && !said.text(REPLICA_FIELD).isEmpty();
        if (settings.hasJetStream() && isOtherStoring && !areSharing) {
            return RouteRejection.told(
                    "JetStream runs on both \"" + own.serverName() + "\" and \"" + said.serverName()
                            + "\", which do not share their streams: "
                            + (isOfOtherKind(said)
                                    ? "enable it on one kind of server only"
                                    : "give each of them a server_name and a system account"),
                    CloseReason.PROTOCOL_VIOLATION);
        }
        return null;
    }

    /** Returns why the server that sent {@code connect} is rejected; null if it is accepted. */
    static @Nullable RouteRejection rejectionOfConnect(
            PeerHandshake connect, boolean isAuthenticated, ClusterName name) {
        if (!connect.text("lang").isEmpty()) {
            return RouteRejection.told("attempted to connect to route port", CloseReason.WRONG_PORT);
        }
        if (!connect.text("gateway").isEmpty()) {
            return RouteRejection.told(
                    "Rejecting connection from gateway \"" + connect.text("gateway") + "\" on the Route port",
                    CloseReason.WRONG_PORT);
        }
        if (!isAuthenticated) {
            return RouteRejection.told("Authorization Violation", CloseReason.AUTHENTICATION_FAILURE);
        }
        ClusterName other = ClusterName.of(connect);
        return name.agreesWith(other)
                ? null
                : RouteRejection.told(
                        "Rejecting connection, cluster name \"" + other.text() + "\" does not match \"" + name.text()
                                + "\"",
                        CloseReason.CLUSTER_NAME_CONFLICT);
    }

    /**
     * Two servers may dial each other simultaneously, and must then keep the same route: the one solicited by the server with the smaller ID.
     * A route that both have already used is kept regardless.
     */
    static boolean isBetter(Route added, Route present, PeerHandshake said, RouteSettings settings) {
        boolean bothAsked = (added.request() == null) != (present.request() == null);
        if (!bothAsked || present.isConfirmed() || isOfOtherKind(said)) {
            return false;
        }
        boolean isOurIdSmaller = settings.info().serverId().compareTo(said.serverId()) < 0;
        return isOurIdSmaller == (added.request() != null);
    }

    static RouteRejection wrongSlot(RouteSlot slot, int poolSize) {
        return slot.account() == null
                ? RouteRejection.told(
                        "Invalid route pool index: " + slot.index() + " - pool size is " + poolSize,
                        CloseReason.PROTOCOL_VIOLATION)
                : RouteRejection.told(
                        "No route for account \"" + slot.account() + "\"", CloseReason.PROTOCOL_VIOLATION);
    }
}
