package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.config.SubjectRules;
import org.jspecify.annotations.Nullable;

/**
 * A route as monitoring shows it.
 *
 * @param isSolicited whether this server has connected to the other one
 * @param isConfigured whether the configuration of this server names the other one
 * @param account the only account that it carries, or null for one of the pool
 * @param imports the subjects that the other server says it takes
 * @param exports those that it says it passes on
 */
public record RouteFigures(
        PeerFigures connection,
        boolean isSolicited,
        boolean isConfigured,
        @Nullable String account,
        SubjectRules imports,
        SubjectRules exports) {}
