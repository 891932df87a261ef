package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.subject.Subjects;
import org.jspecify.annotations.Nullable;

/** What may speak against a server that has introduced itself. */
final class RouteChecks {
    /** Says that a server of this kind stores streams; nats-server must not learn it, because it would count on a vote for its leaders. */
    static final String JETSTREAM_FIELD = "jvm_jetstream";

    /** The name of such a server if it shares its streams with the others. */
    static final String REPLICA_FIELD = "jvm_replica";

    private RouteChecks() {}

    /** Whether the server is a nats-server, which is written in Go. */
    static boolean isOfOtherKind(PeerHandshake said) {
        return said.text("go").startsWith("go");
    }

    /**
     * What speaks against a connection; null if nothing does.
     *
     * @param own what this server says of itself
     */
    static @Nullable RouteRejection refusal(PeerHandshake own, PeerHandshake said, RouteSettings settings) {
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
                                    ? "switch it on on one kind of server only"
                                    : "give each of them a server_name and a system account"),
                    CloseReason.PROTOCOL_VIOLATION);
        }
        return null;
    }

    /** What speaks against a server that has sent {@code connect}, or null. */
    static @Nullable RouteRejection refusalOfConnect(
            PeerHandshake connect, @Nullable TlsInfo tls, RouteSettings settings, ClusterName name) {
        if (!connect.text("lang").isEmpty()) {
            return RouteRejection.told("attempted to connect to route port", CloseReason.WRONG_PORT);
        }
        if (!connect.text("gateway").isEmpty()) {
            return RouteRejection.told(
                    "Rejecting connection from gateway \"" + connect.text("gateway") + "\" on the Route port",
                    CloseReason.WRONG_PORT);
        }
        if (!settings.login().admits(connect, tls)) {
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
     * Two servers may connect to each other at the same time. Both have to keep the same connection then: the one that the server with the smaller id
     * has asked for. But one over which both have talked stays.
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
