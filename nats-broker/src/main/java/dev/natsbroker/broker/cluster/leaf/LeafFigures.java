package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.auth.UserIdentity;
import dev.natsbroker.broker.cluster.PeerFigures;
import org.jspecify.annotations.Nullable;

/**
 * The monitoring statistics of a leaf node connection.
 *
 * @param name the name of the other server
 * @param account the local account that the connection is bound to
 * @param isSpoke whether this server is the leaf node
 * @param isIsolated whether the interest of other leaf nodes is withheld from the remote server
 * @param version the version of the other server
 * @param user the user that the remote server authenticated as; null for a solicited connection
 */
public record LeafFigures(
        PeerFigures connection,
        String name,
        String account,
        boolean isSpoke,
        boolean isIsolated,
        boolean isWebSocket,
        String version,
        @Nullable UserIdentity user) {}
