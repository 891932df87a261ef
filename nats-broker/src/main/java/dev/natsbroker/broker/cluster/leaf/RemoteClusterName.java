package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.cluster.PeerHandshake;
import org.jspecify.annotations.Nullable;

/**
 * The name of the cluster at the other end of a leaf node connection. It becomes a field of the lines that tell other servers of its interest and
 * messages. With a blank or a line end in it, a leaf node could write such lines itself, for any account.
 */
final class RemoteClusterName {
    private static final int LENGTH_MAX = 256;

    private RemoteClusterName() {}

    /** The cluster of the server that has said so; a server that stands alone goes by its own name. */
    static String of(PeerHandshake said) {
        return said.cluster().isEmpty() ? LeafPeer.nameIn(said) : said.cluster();
    }

    /** Why {@code origin} cannot be used, or null if it can. */
    static @Nullable String refusalOf(String origin) {
        if (origin.isEmpty()) {
            return "leafnode has neither a cluster name nor a server name";
        }
        if (origin.length() > LENGTH_MAX) {
            return "cluster name cannot be longer than " + LENGTH_MAX + " characters";
        }
        if (origin.chars().anyMatch(Character::isWhitespace)) {
            return "cluster name cannot contain spaces";
        }
        return origin.chars().anyMatch(Character::isISOControl)
                ? "cluster name cannot contain control characters"
                : null;
    }
}
