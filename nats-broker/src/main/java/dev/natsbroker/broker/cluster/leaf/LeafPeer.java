package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.PeerHandshake;

/**
 * The server at the other end of a leaf node connection.
 *
 * @param info what it says of itself
 * @param cluster its cluster; a server that stands alone uses its own name
 * @param account the account here that the connection belongs to
 * @param remoteAccount the account there
 * @param isHub whether it is the hub, and this server the leaf node
 * @param isIsolated whether it is not told of other leaf nodes
 * @param rules the subjects that cross
 */
record LeafPeer(
        PeerHandshake info,
        String cluster,
        Account account,
        String remoteAccount,
        boolean isHub,
        boolean isIsolated,
        LeafRules rules) {

    /** Whether both are the same server with the same accounts, which has connected again. */
    boolean isSameAs(LeafPeer other) {
        return name().equals(other.name())
                && cluster.equals(other.cluster)
                && account == other.account
                && remoteAccount.equals(other.remoteAccount);
    }

    /** The name of the server. */
    String name() {
        return nameIn(info);
    }

    /** The name of a server in its CONNECT or INFO. */
    static String nameIn(PeerHandshake said) {
        String name = said.text("name");
        return name.isEmpty() ? said.serverName() : name;
    }
}
