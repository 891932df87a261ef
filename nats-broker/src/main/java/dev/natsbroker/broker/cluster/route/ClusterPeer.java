package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.Hashes;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.protocol.CloseReason;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Another server of the cluster, with the routes to it. Owned by the loop of {@link Routes}. */
final class ClusterPeer {
    private final PeerHandshake info;
    private final RouteSettings settings;
    private final boolean isPooled;
    private final Map<RouteSlot, Route> routes = new LinkedHashMap<>();
    /** The accounts with a dedicated route: the configured ones, and those that the remote server has requested since. */
    private final Set<String> pinned = new LinkedHashSet<>();
    /** The latest INFO of the remote server. */
    private PeerHandshake latest;

    /** The route that is being opened; routes are opened one at a time. */
    private @Nullable RouteRequest opening;

    private boolean awaitsGossip;

    ClusterPeer(PeerHandshake info, RouteSettings settings) {
        this.info = info;
        this.settings = settings;
        this.isPooled = settings.isPooled() && info.number("route_pool_size") > 0;
        this.latest = info;
        if (isPooled) {
            pinned.addAll(settings.pinnedAccounts());
        }
    }

    PeerHandshake info() {
        return info;
    }

    String id() {
        return info.serverId();
    }

    @Nullable
    Route at(RouteSlot slot) {
        return routes.get(slot);
    }

    void put(Route route) {
        routes.put(route.slot(), route);
        if (opening != null && route.slot().equals(opening.slot())) {
            opening = null;
        }
    }

    /** Removes {@code route}; returns whether it was registered. */
    boolean remove(Route route) {
        return routes.remove(route.slot(), route);
    }

    boolean isConnected() {
        return !routes.isEmpty();
    }

    /** The current routes. */
    List<Route> routes() {
        return List.copyOf(routes.values());
    }

    /** The route slot on which {@code account} is announced. */
    RouteSlot slotOf(String account) {
        if (!isPooled) {
            return RouteSlot.FIRST;
        }
        return pinned.contains(account)
                ? new RouteSlot(0, account)
                : new RouteSlot(Hashes.poolIndex(account, settings.poolSize()), null);
    }

    boolean carries(Route route, Account account) {
        return route.slot().equals(slotOf(account.name()));
    }

    /** Whether this slot is valid. */
    boolean hasSlot(RouteSlot slot) {
        return slot.account() == null
                ? slot.index() >= 0 && slot.index() < poolSize()
                : slot.index() == 0 && pinned.contains(slot.account());
    }

    /** The number of pooled routes. */
    int poolSize() {
        return isPooled ? Math.max(settings.poolSize(), info.number("route_pool_size")) : 1;
    }

    /** The slots of the dedicated account routes. */
    Stream<RouteSlot> pinnedSlots() {
        return pinned.stream().map(account -> new RouteSlot(0, account));
    }

    /** Moves {@code account} from the pool to a dedicated route; returns false if it already has one. */
    boolean pin(String account) {
        boolean isChange = isPooled && pinned.add(account);
        if (isChange) {
            routes().forEach(route -> route.release(account));
        }
        return isChange;
    }

    /** Moves the account {@code name} back to the pool; {@code account} is null if it does not exist here. */
    void unpin(String name, @Nullable Account account) {
        if (!pinned.remove(name)) {
            return;
        }
        Route dedicated = at(new RouteSlot(0, name));
        Route pooled = at(slotOf(name));
        if (dedicated != null) {
            dedicated.connection().requestClose(CloseReason.ROUTE_REMOVED);
        }
        if (pooled != null && account != null) {
            // After the close, so that no message arrives over both routes.
            Objects.requireNonNullElse(dedicated, pooled).connection().loop().run(() -> pooled.added(account, true));
        }
    }

    /** Sends {@code news} over a pooled route, if the servers have a pool. */
    void sendOverPool(PeerHandshake news) {
        if (isPooled) {
            routes().stream()
                    .filter(route -> route.slot().account() == null)
                    .findFirst()
                    .ifPresent(route -> route.sendInfo(news));
        }
    }

    /** Derives the request for the next route to open from {@code request}; null if all are open or one is being opened. */
    @Nullable
    RouteRequest openNext(RouteRequest request) {
        if (opening != null) {
            return null;
        }
        // Not a list: the remote server controls the pool size.
        Stream<RouteSlot> pool = IntStream.range(0, poolSize()).mapToObj(index -> new RouteSlot(index, null));
        opening = Stream.concat(pool, pinnedSlots())
                .filter(slot -> !routes.containsKey(slot))
                .findFirst()
                .map(request::forSlot)
                .orElse(null);
        return opening;
    }

    /** Records that {@code request} has failed; returns whether it was the route being opened. */
    boolean openingFailed(@Nullable RouteRequest request) {
        boolean wasOpening = request != null && opening == request;
        if (wasOpening) {
            opening = null;
        }
        return wasOpening;
    }

    /** Sets whether gossip about all other servers is scheduled for this server; returns whether the flag changed. */
    boolean awaitGossip(boolean awaits) {
        boolean isChange = awaitsGossip != awaits;
        awaitsGossip = awaits;
        return isChange;
    }

    /** The address or addresses in a field of INFO; empty for a server that is shutting down. */
    List<String> urls(String field) {
        if (isLeaving()) {
            return List.of();
        }
        return latest.text(field).isEmpty() ? latest.texts(field) : List.of(latest.text(field));
    }

    /** Applies a new INFO of the remote server. */
    void update(PeerHandshake said) {
        latest = said;
    }

    /** Whether the server has announced that it is shutting down. */
    boolean isLeaving() {
        return latest.is("ldm");
    }
}
