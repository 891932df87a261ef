package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.config.SubjectRules;
import org.jspecify.annotations.Nullable;

/**
 * The monitoring statistics of a route.
 *
 * @param isSolicited whether this server initiated the connection
 * @param isConfigured whether the remote server is in this server's configuration
 * @param account the account of a dedicated route, or null for a pooled route
 * @param imports the import permissions that the remote server reports
 * @param exports the export permissions that the remote server reports
 */
public record RouteFigures(
        PeerFigures connection,
        boolean isSolicited,
        boolean isConfigured,
        @Nullable String account,
        SubjectRules imports,
        SubjectRules exports) {}
