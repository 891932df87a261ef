package dev.natsbroker.broker.message;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The origin of a message or subscription: the name of the leaf node cluster that it comes from. The origin of an isolated leaf node's subscription
 * has a mark before the name, so that no server of the cluster chooses it for the message of another leaf node.
 */
public final class Origins {
    /** Stands for any leaf node connection whose cluster is not known, so two such origins are not the same cluster. */
    public static final String UNNAMED = "_";

    /** A control character, which no cluster name contains. */
    private static final byte ISOLATED = 1;

    private Origins() {}

    /** The origin of the subscriptions of an isolated leaf node. */
    public static byte[] isolated(byte[] cluster) {
        byte[] marked = new byte[cluster.length + 1];
        marked[0] = ISOLATED;
        System.arraycopy(cluster, 0, marked, 1, cluster.length);
        return marked;
    }

    public static boolean isIsolated(byte @Nullable [] origin) {
        return origin != null && origin.length > 1 && origin[0] == ISOLATED;
    }

    /** The origin without the mark. */
    public static byte @Nullable [] clusterOf(byte @Nullable [] origin) {
        return origin != null && isIsolated(origin) ? Arrays.copyOfRange(origin, 1, origin.length) : origin;
    }

    /**
     * Whether a subscription gets no message from this origin: nothing returns to its leaf node cluster, and no leaf node reaches an isolated one.
     * Allocates nothing.
     */
    public static boolean keepApart(Subscription subscription, MessageSource source) {
        byte[] own = subscription.origin();
        byte[] other = source.origin();
        return own != null && other != null && (isIsolated(own) || (Arrays.equals(own, other) && !isUnnamed(own)));
    }

    private static boolean isUnnamed(byte[] origin) {
        return origin.length == 1 && origin[0] == UNNAMED.charAt(0);
    }
}
