package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.PeerHandshake;

/**
 * The server at the other end of a leaf node connection.
 *
 * @param info its INFO or CONNECT
 * @param cluster its cluster; a standalone server uses its own name
 * @param account the local account that the connection is bound to
 * @param remoteAccount the account on the remote server
 * @param isHub whether it is the hub, and this server the leaf node
 * @param isIsolated whether the interest of other leaf nodes is withheld from it
 * @param rules the subjects that may cross the connection
 */
record LeafPeer(
        PeerHandshake info,
        String cluster,
        Account account,
        String remoteAccount,
        boolean isHub,
        boolean isIsolated,
        LeafRules rules) {

    /** Whether both are the same server with the same accounts, that is, a reconnect. */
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
