package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.cluster.PeerHandshake;
import org.jspecify.annotations.Nullable;

/**
 * Validates the cluster name at the other end of a leaf node connection. The name becomes a field of the protocol lines that forward its
 * interest and messages to other servers. With a space or line break in it, a leaf node could inject such lines for any account.
 */
final class RemoteClusterName {
    private static final int LENGTH_MAX = 256;

    private RemoteClusterName() {}

    /** The cluster name in the handshake {@code said}; a standalone server uses its own name. */
    static String of(PeerHandshake said) {
        return said.cluster().isEmpty() ? LeafPeer.nameIn(said) : said.cluster();
    }

    /** Returns why {@code origin} is invalid, or null if it is valid. */
    static @Nullable String rejectionOf(String origin) {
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
