package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.message.Origins;
import dev.natsbroker.broker.message.QueueRetry;
import org.jspecify.annotations.Nullable;

/**
 * The server at the other end of a leaf node connection.
 *
 * @param info its INFO or CONNECT
 * @param cluster its cluster; a standalone server uses its own name
 * @param account the local account that the connection is bound to
 * @param remoteAccount the account on the remote server
 * @param isHub whether it is the hub, and this server the leaf node
 * @param isIsolated whether the interest and the messages of other leaf node connections are withheld from it
 * @param isExtendedHub whether this server extends its JetStream over this connection
 * @param rules the subjects that may cross the connection
 */
record LeafPeer(
        PeerHandshake info,
        String cluster,
        Account account,
        String remoteAccount,
        boolean isHub,
        boolean isIsolated,
        boolean isExtendedHub,
        LeafRules rules) {

    /** The INFO or CONNECT field of a server with a cluster port. */
    static final String HAS_ROUTES = "has_routes";

    private static final int CLUSTER_LENGTH_MAX = 256;

    /** Whether both are the same server with the same accounts, that is, a reconnect. */
    boolean isSameAs(LeafPeer other) {
        return name().equals(other.name())
                && cluster.equals(other.cluster)
                && account == other.account
                && remoteAccount.equals(other.remoteAccount);
    }

    /** Whether it may share its cluster name with sites from which it is to get no messages. */
    boolean mayBeOfFleet() {
        return !cluster.equals(name()) && !info.is(HAS_ROUTES);
    }

    /** The name of the server. */
    String name() {
        return info.name();
    }

    /** The cluster name in the handshake {@code said}; a standalone server uses its own name. */
    static String clusterIn(PeerHandshake said) {
        return said.cluster().isEmpty() ? said.name() : said.cluster();
    }

    /**
     * Returns why the cluster name {@code origin} is invalid, or null. The name becomes a field of the protocol lines that forward its interest
     * and messages to other servers. With a space or line break in it, a leaf node could inject such lines for any account.
     */
    static @Nullable String rejectionOfCluster(String origin) {
        if (origin.isEmpty()) {
            return "leafnode has neither a cluster name nor a server name";
        }
        if (origin.equals(Origins.UNNAMED)) {
            return "cluster name is reserved";
        }
        if (origin.length() > CLUSTER_LENGTH_MAX) {
            return "cluster name cannot be longer than " + CLUSTER_LENGTH_MAX + " characters";
        }
        if (origin.chars().anyMatch(Character::isWhitespace)) {
            return "cluster name cannot contain spaces";
        }
        return origin.chars().anyMatch(Character::isISOControl)
                ? "cluster name cannot contain control characters"
                : null;
    }

    /** A server of this implementation knows the mark of a retry, even if it invites no returns. */
    QueueRetry queueRetry() {
        return info.isJava() && !info.is(PeerHandshake.COUNTS_RETRIES) ? QueueRetry.MARKED : info.queueRetry();
    }

    boolean isNatsServer() {
        return !info.isJava();
    }
}
