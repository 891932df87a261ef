package dev.natsbroker.spring.core;

import io.nats.client.Connection;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Whether the server has denied a subscription. It says so only to the error listener of the connection, while the subscription stays
 * active in the client library. Create it before subscribing, and keep it as long as the subscription. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class SubscriptionPermission {
    private static final String DENIED = "Permissions Violation for Subscription to ";
    private static final Set<SubscriptionPermission> IN_USE =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private final Connection connection;
    private final String subject;
    private final @Nullable String queue;

    /** The connection's count of reconnects at the denial, since it subscribes again after each; -1 for no denial. */
    private volatile long deniedAt = -1;

    private SubscriptionPermission(Connection connection, String subject, @Nullable String queue) {
        this.connection = connection;
        this.subject = subject;
        this.queue = queue;
    }

    /** Returns the permission of a subscription that is about to be made. */
    public static SubscriptionPermission of(Connection connection, String subject, @Nullable String queue) {
        SubscriptionPermission permission = new SubscriptionPermission(connection, subject, queue);
        IN_USE.add(permission);
        return permission;
    }

    /** Notes an error that the server has sent. */
    static void onError(Connection connection, String error) {
        if (error.startsWith(DENIED)) {
            IN_USE.forEach(permission -> {
                if (permission.connection == connection && permission.isNamedBy(error.substring(DENIED.length()))) {
                    permission.deniedAt = connection.getStatistics().getReconnects();
                }
            });
        }
    }

    /** A subscription that a reload revokes is named with its id instead of its queue group. */
    private boolean isNamedBy(String name) {
        String quoted = '"' + subject + '"';
        return name.startsWith(quoted + " (sid")
                || (queue == null ? name.equals(quoted) : name.startsWith(quoted + " using queue \"" + queue + '"'));
    }

    /** Describes the denial; null if there is none. */
    public @Nullable String denial() {
        return deniedAt == connection.getStatistics().getReconnects()
                ? "The server denies its subscription to '" + subject + "'"
                        + (queue == null ? "" : " in queue group '" + queue + "'")
                        + "; permit it, then reconnect or start the listener again"
                : null;
    }
}
