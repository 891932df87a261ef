package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.Dialer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The servers that this one connects to: those of the configuration, and those that others have told of. Owned by the loop of {@link Routes}. */
final class RouteDialers {
    private final Routes routes;
    private final List<RouteDialer> dialers = new ArrayList<>();

    RouteDialers(Routes routes) {
        this.routes = routes;
    }

    /** Connects to those of the {@code configured} servers that are new. */
    void addConfigured(Collection<RouteRequest> configured) {
        configured.stream()
                .filter(request ->
                        matching(dialer -> dialer.request().equals(request)).isEmpty())
                .toList()
                .forEach(request -> add(request, null, Integer.MAX_VALUE).start(0));
    }

    /** Stops connecting to servers that are no longer {@code configured}, and returns their dialers. */
    List<RouteDialer> retainConfigured(Collection<RouteRequest> configured) {
        List<RouteDialer> gone =
                matching(dialer -> dialer.request().isConfigured() && !configured.contains(dialer.request()));
        gone.forEach(dialer -> dialer.dialer().stop());
        dialers.removeAll(gone);
        return gone;
    }

    /** Whether a reload has removed the server since this connection was asked for. */
    boolean isRemoved(@Nullable RouteRequest request) {
        return request != null
                && request.isConfigured()
                && matching(dialer -> dialer.request().isTo(request)).isEmpty();
    }

    /** Another server has told of this one: connects to it now. */
    void heardOf(RouteRequest request, String serverId, int attemptsMax) {
        List<RouteDialer> known =
                matching(dialer -> dialer.isFor(serverId) || dialer.request().isTo(request));
        known.forEach(dialer -> dialer.dialer().hurry());
        if (known.isEmpty()) {
            add(request, serverId, attemptsMax).start(0);
        }
    }

    /** Returns the dialer, which the caller starts. */
    Dialer add(RouteRequest request, @Nullable String serverId, int attemptsMax) {
        RouteDialer added = new RouteDialer(routes, request, serverId, attemptsMax);
        dialers.add(added);
        return added.dialer();
    }

    void remove(RouteDialer dialer) {
        dialers.remove(dialer);
    }

    /** A copy, because a dialer may give up while it is used. */
    List<RouteDialer> matching(Predicate<RouteDialer> isWanted) {
        return dialers.stream().filter(isWanted).toList();
    }

    void stop() {
        dialers.forEach(dialer -> dialer.dialer().stop());
    }
}
