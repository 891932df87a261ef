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
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The dialers of the configured and the discovered servers. Owned by the loop of {@link Routes}. */
final class RouteDialers {
    private static final long LOOKUP_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Routes routes;
    private final Network network;
    private final List<RouteDialer> dialers = new ArrayList<>();
    /** The addresses to which each configured host name last resolved. */
    private final Map<RouteRequest, List<InetAddress>> behindNames = new HashMap<>();

    private volatile int configuredServers;
    private volatile Map<String, String> configuredAddresses;
    private boolean isStopped;

    /** The {@code configured} servers count before they are dialed, or a starting server would take itself for the whole cluster. */
    RouteDialers(Routes routes, Network network, Collection<RouteRequest> configured) {
        this.routes = routes;
        this.network = network;
        this.configuredAddresses = configured.stream()
                .map(RouteRequest::address)
                .distinct()
                .collect(Collectors.toMap(address -> address, address -> address));
        this.configuredServers = configuredAddresses.size();
    }

    /** Connects to the {@code configured} servers that are new. */
    void addConfigured(Collection<RouteRequest> configured) {
        configured.stream()
                .distinct()
                .filter(request ->
                        matching(dialer -> dialer.request().equals(request)).isEmpty())
                .toList()
                .forEach(request -> {
                    add(request, null, () -> Integer.MAX_VALUE).start(0);
                    if (NetUtil.createByteArrayFromIpAddressString(request.host()) == null) {
                        lookUp(request);
                    }
                });
        countConfigured();
    }

    /** A host name may resolve to all servers of the cluster, but its dialer reaches only one of them, possibly this server. */
    private void lookUp(RouteRequest named) {
        if (!isInUse(named)) {
            return;
        }
        LoopContext owner = routes.owner();
        network.addressesOf(owner, named.host())
                .whenComplete((addresses, failure) -> owner.tryExecute(() -> {
                    if (failure == null && isInUse(named)) { // the dialer of the host name reports the failure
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
                    .forEach(request -> add(request, null, () -> 1).start(0));
        }
        removeUnnamed();
        countConfigured();
    }

    private Stream<RouteRequest> requestsBehind(RouteRequest named) {
        return behindNames.getOrDefault(named, List.of()).stream().map(address -> named.at(address, false));
    }

    /** An address that no host name resolves to anymore may have been reassigned. */
    private void removeUnnamed() {
        Set<RouteRequest> named =
                behindNames.keySet().stream().flatMap(this::requestsBehind).collect(Collectors.toSet());
        List<RouteDialer> gone =
                matching(dialer -> dialer.request().resolved() != null && !named.contains(dialer.request()));
        gone.forEach(dialer -> dialer.dialer().stop());
        dialers.removeAll(gone);
    }

    /** Records that {@code request} reached the server with this ID. */
    void found(@Nullable RouteRequest request, String serverId) {
        if (request == null) {
            return; // an inbound route, which may come before the configured servers have dialers to count
        }
        matching(dialer -> dialer.request() == request).forEach(dialer -> dialer.found(serverId));
        countConfigured();
    }

    private void countConfigured() {
        configuredAddresses = matching(dialer -> dialer.request().isConfigured()).stream()
                .collect(Collectors.toMap(
                        RouteDialer::server, dialer -> dialer.request().address(), (first, second) -> first));
        int listed = configuredAddresses.size();
        // A server may have both an IPv4 and an IPv6 address.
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

    /** The number of configured servers; a server that is listed twice counts once after it has responded. Any thread. */
    int configuredServers() {
        return configuredServers;
    }

    /** The address of each configured server, by {@link RouteDialer#server}. Any thread. */
    Map<String, String> configuredAddresses() {
        return configuredAddresses;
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

    /** Whether a reload has removed the server since this connection was requested. */
    boolean isRemoved(@Nullable RouteRequest request) {
        return request != null
                && request.isConfigured()
                && matching(dialer -> dialer.request().isTo(request)).isEmpty();
    }

    /** Connects immediately to a server that was discovered by gossip. */
    void heardOf(RouteRequest request, String serverId) {
        List<RouteDialer> known =
                matching(dialer -> dialer.isFor(serverId) || dialer.request().isTo(request));
        known.forEach(dialer -> dialer.dialer().expedite());
        if (known.isEmpty()) {
            addDiscovered(request, serverId).start(0);
        }
    }

    /** Returns the dialer, which the caller starts. */
    Dialer addDiscovered(RouteRequest request, String serverId) {
        return add(request, serverId, () -> routes.settings().implicitAttempts());
    }

    private Dialer add(RouteRequest request, @Nullable String serverId, IntSupplier attemptsMax) {
        RouteDialer added = new RouteDialer(routes, request, serverId, attemptsMax);
        dialers.add(added);
        return added.dialer();
    }

    void remove(RouteDialer dialer) {
        dialers.remove(dialer);
    }

    /** A copy, because a dialer may stop and be removed during iteration. */
    List<RouteDialer> matching(Predicate<RouteDialer> isWanted) {
        return dialers.stream().filter(isWanted).toList();
    }

    void stop() {
        isStopped = true;
        dialers.forEach(dialer -> dialer.dialer().stop());
    }
}
