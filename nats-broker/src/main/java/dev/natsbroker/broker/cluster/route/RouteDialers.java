package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.Dialer;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.transport.Network;
import io.netty.util.NetUtil;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The servers that this one connects to: those of the configuration, and those that others have told of. Owned by the loop of {@link Routes}. */
final class RouteDialers {
    private static final long LOOKUP_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Routes routes;
    private final Network network;
    private final List<RouteDialer> dialers = new ArrayList<>();
    /** The addresses that each configured name had last. */
    private final Map<RouteRequest, List<InetAddress>> behindNames = new HashMap<>();

    private volatile int configuredServers;
    private boolean isStopped;

    RouteDialers(Routes routes, Network network) {
        this.routes = routes;
        this.network = network;
    }

    /** Connects to those of the {@code configured} servers that are new. */
    void addConfigured(Collection<RouteRequest> configured) {
        configured.stream()
                .distinct()
                .filter(request ->
                        matching(dialer -> dialer.request().equals(request)).isEmpty())
                .toList()
                .forEach(request -> {
                    add(request, null, Integer.MAX_VALUE).start(0);
                    if (NetUtil.createByteArrayFromIpAddressString(request.host()) == null) {
                        lookUp(request);
                    }
                });
        countConfigured();
    }

    /** One name may stand for all servers of the cluster, and its dialer reaches only one of them, perhaps this one. */
    private void lookUp(RouteRequest named) {
        if (!isInUse(named)) {
            return;
        }
        LoopContext owner = routes.owner();
        network.addressesOf(owner, named.host())
                .whenComplete((addresses, failure) -> owner.tryExecute(() -> {
                    if (failure == null && isInUse(named)) { // the dialer of the name reports a failure
                        dialEach(named, addresses);
                    }
                    owner.timers().after(LOOKUP_NANOS, () -> lookUp(named));
                }));
    }

    private boolean isInUse(RouteRequest named) {
        return !isStopped && !matching(dialer -> dialer.request() == named).isEmpty();
    }

    private void dialEach(RouteRequest named, List<InetAddress> addresses) {
        behindNames.put(named, addresses);
        boolean leadsToSelf = !matching(dialer -> dialer.request() == named
                        && dialer.isFor(routes.introduction().serverId()))
                .isEmpty();
        if (addresses.size() > 1 || leadsToSelf) {
            requestsBehind(named)
                    .filter(request ->
                            matching(dialer -> dialer.request().equals(request)).isEmpty())
                    .forEach(request -> add(request, null, 1).start(0));
        }
        removeUnnamed();
        countConfigured();
    }

    private Stream<RouteRequest> requestsBehind(RouteRequest named) {
        return behindNames.getOrDefault(named, List.of()).stream().map(address -> named.at(address, false));
    }

    /** An address that no name has any more may belong to something else by now. */
    private void removeUnnamed() {
        Set<RouteRequest> named =
                behindNames.keySet().stream().flatMap(this::requestsBehind).collect(Collectors.toSet());
        List<RouteDialer> gone =
                matching(dialer -> dialer.request().resolved() != null && !named.contains(dialer.request()));
        gone.forEach(dialer -> dialer.dialer().stop());
        dialers.removeAll(gone);
    }

    /** The server with this id has answered {@code request}. */
    void found(@Nullable RouteRequest request, String serverId) {
        matching(dialer -> dialer.request() == request).forEach(dialer -> dialer.found(serverId));
        countConfigured();
    }

    private void countConfigured() {
        int listed = (int) matching(dialer -> dialer.request().isConfigured()).stream()
                .map(RouteDialer::server)
                .distinct()
                .count();
        // A server may have an address of each family.
        configuredServers =
                Math.max(listed, Math.max(countBehindNames(Inet4Address.class), countBehindNames(Inet6Address.class)));
    }

    private int countBehindNames(Class<? extends InetAddress> family) {
        Set<InetSocketAddress> servers = new HashSet<>();
        behindNames.forEach((named, addresses) -> addresses.stream()
                .filter(family::isInstance)
                .forEach(address -> servers.add(new InetSocketAddress(address, named.port()))));
        return servers.size();
    }

    /** How many servers the configuration names; one that is named twice counts once when it has answered. Any thread. */
    int configuredServers() {
        return configuredServers;
    }

    /** Stops connecting to servers that are no longer {@code configured}, and returns their dialers. */
    List<RouteDialer> retainConfigured(Collection<RouteRequest> configured) {
        List<RouteDialer> gone =
                matching(dialer -> dialer.request().isConfigured() && !configured.contains(dialer.request()));
        gone.forEach(dialer -> dialer.dialer().stop());
        dialers.removeAll(gone);
        behindNames.keySet().retainAll(configured);
        removeUnnamed();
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
        isStopped = true;
        dialers.forEach(dialer -> dialer.dialer().stop());
    }
}
