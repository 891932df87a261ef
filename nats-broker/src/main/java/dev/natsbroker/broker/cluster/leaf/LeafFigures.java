package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.auth.UserIdentity;
import dev.natsbroker.broker.cluster.PeerFigures;
import org.jspecify.annotations.Nullable;

/**
 * A leaf node connection as monitoring shows it.
 *
 * @param name the name of the other server
 * @param account the account here that it belongs to
 * @param isSpoke whether this server is the leaf node
 * @param isIsolated whether the other server is not told of other leaf nodes
 * @param version the version of the other server
 * @param user as whom it has logged in here; null if this server has connected
 */
public record LeafFigures(
        PeerFigures connection,
        String name,
        String account,
        boolean isSpoke,
        boolean isIsolated,
        String version,
        @Nullable UserIdentity user) {}
