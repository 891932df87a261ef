package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.Hashes;
import dev.natsbroker.broker.cluster.PeerHandshake;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Another server of the cluster, with the connections to it. Owned by the loop of {@link Routes}. */
final class ClusterPeer {
    private final PeerHandshake info;
    private final RouteSettings settings;
    private final boolean isPooled;
    private final Map<RouteSlot, Route> routes = new LinkedHashMap<>();
    /** The accounts with a connection of their own: those of the configuration, and those that the other server has asked for since. */
    private final Set<String> pinned = new LinkedHashSet<>();
    /** What the other server has said last. */
    private PeerHandshake latest;

    /** A connection that is being opened, so that there is one at a time. */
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

    /** Forgets {@code route}; returns whether it was one of these. */
    boolean remove(Route route) {
        return routes.remove(route.slot(), route);
    }

    boolean isConnected() {
        return !routes.isEmpty();
    }

    /** The connections that there are now. */
    List<Route> routes() {
        return List.copyOf(routes.values());
    }

    /** The connection that {@code account} is announced on. */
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

    /** Whether there may be such a connection. */
    boolean hasSlot(RouteSlot slot) {
        return slot.account() == null
                ? slot.index() >= 0 && slot.index() < poolSize()
                : slot.index() == 0 && pinned.contains(slot.account());
    }

    /** The number of connections over which accounts are spread. */
    int poolSize() {
        return isPooled ? Math.max(settings.poolSize(), info.number("route_pool_size")) : 1;
    }

    /** The connections that carry one account each. */
    Stream<RouteSlot> pinnedSlots() {
        return pinned.stream().map(account -> new RouteSlot(0, account));
    }

    /** Takes {@code account} off the pool, for a connection of its own; returns whether that is a change. */
    boolean pin(String account) {
        boolean isChange = isPooled && pinned.add(account);
        if (isChange) {
            routes().forEach(route -> route.release(account));
        }
        return isChange;
    }

    /** Like {@code request} for the next connection to open; null if there are all, or one is on its way. */
    @Nullable
    RouteRequest openNext(RouteRequest request) {
        if (opening != null) {
            return null;
        }
        // No list: the size of the pool is whatever the other server says.
        Stream<RouteSlot> pool = IntStream.range(0, poolSize()).mapToObj(index -> new RouteSlot(index, null));
        opening = Stream.concat(pool, pinnedSlots())
                .filter(slot -> !routes.containsKey(slot))
                .findFirst()
                .map(request::forSlot)
                .orElse(null);
        return opening;
    }

    /** Nothing comes of {@code request}; returns whether it was the connection that is being opened. */
    boolean openingFailed(@Nullable RouteRequest request) {
        boolean wasOpening = request != null && opening == request;
        if (wasOpening) {
            opening = null;
        }
        return wasOpening;
    }

    /** Sets whether it is about to be told of all other servers; returns whether that is a change. */
    boolean awaitGossip(boolean awaits) {
        boolean isChange = awaitsGossip != awaits;
        awaitsGossip = awaits;
        return isChange;
    }

    /** The address or addresses in a field of INFO; none of a server that is about to end. */
    List<String> urls(String field) {
        if (isLeaving()) {
            return List.of();
        }
        return latest.text(field).isEmpty() ? latest.texts(field) : List.of(latest.text(field));
    }

    /** The other server has told something new of itself. */
    void update(PeerHandshake said) {
        latest = said;
    }

    /** Whether it said that it will end. */
    boolean isLeaving() {
        return latest.is("ldm");
    }
}
