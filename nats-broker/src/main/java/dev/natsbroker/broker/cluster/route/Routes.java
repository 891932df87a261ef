package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.cluster.Dialer;
import dev.natsbroker.broker.cluster.DialerFactory;
import dev.natsbroker.broker.cluster.GatewayReplies;
import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerHost;
import dev.natsbroker.broker.cluster.PeerLogin;
import dev.natsbroker.broker.cluster.PeerPort;
import dev.natsbroker.broker.cluster.PeerSocket;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ClusterOptions;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.routing.MatchCache;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.transport.AcceptGuard;
import dev.natsbroker.broker.transport.BindFailedException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The route listener and the routes of this server: which servers it dials, and which of two duplicate routes it keeps.
 *
 * <p>Owned by one event loop, {@link #owner()}; connections on other loops submit their calls to that loop.
 */
public final class Routes implements AutoCloseable {
    /** Selects the subscriptions that are announced to other servers. */
    static final Predicate<Subscription> ANNOUNCED =
            subscription -> subscription.sink().isAnnounced();

    private static final int NAME_LENGTH = 22;
    private static final int ID_LENGTH = 8;

    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The delay after the other server has rejected a route: it may have been busy, or differ in its configuration. */
    private static final long REJECTED_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** How long a server that had dialed this one has to reconnect, before this one dials. */
    private static final long OTHERS_TURN_NANOS = TimeUnit.SECONDS.toNanos(3);
    /** After this delay, the servers that learned of a new server have connected to it, so it does not dial them simultaneously. */
    private static final long GOSSIP_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How long a server that has reached none of its routes takes itself for a part of their cluster. */
    private static final long FIRST_PEER_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final String KIND = "Router";

    private final PeerHost host;
    private final PeerPort port;
    private final PeerHandshake self;
    private final Accounts accounts;
    private final LoopContext owner;
    private final DialerFactory dialerFactory;
    private final RouteEvents events;
    private volatile RouteSettings settings;
    private final ClusterPeers peers;
    private final LostPeers lostPeers;
    private final RouteDialers dialers;
    private final AccountPins pins;
    private volatile ClusterName name;
    private final ClusterId id;
    private final AtomicReference<PeerHandshake> info;
    private final PeerConfigurations configurations;
    private volatile GatewayReplies.Listener gatewayReplies = GatewayReplies.Listener.NONE;
    private boolean isStopped;

    /**
     * Binds the listener; routes are accepted and solicited once {@link #start} is called.
     *
     * @param self the INFO fields that this server sends to all other servers
     * @throws BindFailedException if the address cannot be listened on
     */
    public Routes(BrokerOptions options, PeerHandshake self, PeerHost host, RouteEvents events) {
        ClusterOptions cluster = options.cluster();
        this.host = host;
        this.port = PeerPort.open(cluster.host(), cluster.port(), host.network(), AcceptGuard.ofServers(host.log()));
        this.self = self;
        this.accounts = host.accounts();
        this.owner = host.owner();
        this.dialerFactory = new DialerFactory(host);
        this.settings = RouteSettings.of(options, self, port.address(), host);
        // In a super-cluster, the cluster name defaults to the gateway name by which other clusters know it.
        String configured = cluster.name() == null ? options.gateway().name() : cluster.name();
        this.name = new ClusterName(configured == null ? host.randomName(NAME_LENGTH) : configured, configured == null);
        this.id = new ClusterId(
                host.clock().now(),
                host.randomName(ID_LENGTH),
                !cluster.routes().isEmpty());
        this.configurations = new PeerConfigurations(host.clock());
        this.info = new AtomicReference<>(settings.info());
        this.events = events;
        this.peers = new ClusterPeers(events);
        this.lostPeers = new LostPeers(owner.timers());
        this.pins = new AccountPins(accounts, peers, host.log());
        this.dialers = new RouteDialers(this, host.network(), settings.requests());
    }

    /** The listen address. */
    public InetSocketAddress address() {
        return port.address();
    }

    /** The loop that owns this object. */
    LoopContext owner() {
        return owner;
    }

    ServerLog log() {
        return host.log();
    }

    // ---- queries of connections, on their own loops ----

    RouteEvents events() {
        return events;
    }

    RouteSettings settings() {
        return settings;
    }

    /** This server's INFO, to which each route adds the permissions that it applies. */
    PeerHandshake introduction() {
        return id.addTo(name.addTo(info.get()));
    }

    /** This server's CONNECT. */
    PeerHandshake credentials(RouteRequest request) {
        return name.addTo(settings.credentials(request));
    }

    /** Checks another server's CONNECT. Calls {@code answer} with the rejection or null, possibly on another thread. */
    void check(PeerHandshake connect, PeerConnection connection, Consumer<@Nullable RouteRejection> answer) {
        PeerLogin.check(() -> settings.login(), connect, connection)
                .thenAccept(isAdmitted -> answer.accept(RouteChecks.rejectionOfConnect(connect, isAdmitted, name)));
    }

    /** The listener for requests from other clusters. */
    GatewayReplies.Listener gatewayReplies() {
        return gatewayReplies;
    }

    /** Sets the listener for requests from other clusters. */
    public void gatewayReplies(GatewayReplies.Listener listener) {
        gatewayReplies = listener;
    }

    /**
     * The route to the server that {@code reply} names, unless that server's interest in it is already known. Any thread.
     *
     * @param reply a reply from another cluster, whose subject still has the gateway prefix
     */
    public @Nullable LinkSink linkForReply(Message reply, MatchCache receivers) {
        return peers.linkForReply(reply, receivers);
    }

    @Nullable
    Account account(String accountName) {
        return accounts.find(accountName);
    }

    // ---- connection lifecycle; on the owner ----

    /** Handles a new socket, on its loop: solicited by {@code request}, or inbound if that is null. */
    void opened(PeerSocket socket, @Nullable RouteRequest request) {
        PeerConnection connection = new PeerConnection(
                host, KIND, settings.limits(), socket.loop(), socket.address(), made -> new Route(made, this, request));
        if (request == null) {
            socket.accept(connection, settings.tls());
        } else {
            socket.connect(connection, settings.tls(), settings.expectedAt(request.host()), request.port());
        }
    }

    /** Registers {@code route} to the server whose INFO is {@code said}. Returns the rejection, or null. */
    @Nullable
    RouteRejection register(Route route, PeerHandshake said) {
        if (dialers.isRemoved(route.request())) {
            return RouteRejection.silent("Route was removed from the configuration", CloseReason.ROUTE_REMOVED);
        }
        dialers.found(route.request(), said.serverId());
        RouteRejection rejection = isStopped
                ? RouteRejection.silent("This server stops", CloseReason.SERVER_SHUTDOWN)
                : RouteChecks.rejection(introduction(), said, settings);
        if (rejection != null) {
            return rejection;
        }
        takeOver(ClusterName.of(said));
        ClusterPeer peer = peers.find(said.serverId());
        boolean isNew = peer == null;
        if (peer == null) {
            peer = new ClusterPeer(said, settings);
        }
        String account = route.slot().account();
        if (account != null && settings.pinnedAccounts().contains(account)) {
            peer.pin(account); // after a reload, the route may overtake the confirmation
        }
        if (!peer.hasSlot(route.slot())) {
            return RouteChecks.wrongSlot(route.slot(), peer.poolSize());
        }
        Route present = peer.at(route.slot());
        if (present != null && !RouteChecks.isBetter(route, present, said, settings)) {
            return RouteRejection.silent("Duplicate route to " + said.serverName(), CloseReason.DUPLICATE_ROUTE);
        }
        peers.add(peer);
        peer.put(route);
        agreeOnId(said);
        if (present != null) {
            present.connection().requestClose(CloseReason.DUPLICATE_ROUTE);
        }
        if (isNew) {
            route.connection().logInfo("Route connection registered");
            lostPeers.joined(peer, route);
            Gossip.spread(route, said, peers.all());
            peers.publishUrls();
        }
        repeatGossipLater(peer);
        peers.publishRoutes();
        return null;
    }

    private void repeatGossipLater(ClusterPeer peer) {
        if (peer.awaitGossip(true)) {
            owner.timers().after(GOSSIP_AGAIN_NANOS, () -> {
                peer.awaitGossip(false);
                Gossip.repeat(peer, peers.all());
            });
        }
    }

    private void takeOver(ClusterName other) {
        if (name.yieldsTo(other)) {
            name = other;
            host.log().info("Cluster name updated to " + other.text());
            peers.closeAll(CloseReason.CLUSTER_NAME_CONFLICT);
            events.clusterNamed(other.text());
        }
    }

    /** Called with the INFO of a server that has joined, has changed, or has left. */
    private void agreeOnId(PeerHandshake said) {
        String before = id.text();
        if (id.adopt(said)) {
            peers.broadcastExcept(said.serverId(), introduction());
        }
        id.stopWaiting();
        if (!Objects.equals(id.text(), before)) {
            events.clusterIdChanged();
        }
    }

    /** The accounts whose interest is announced over {@code route}. */
    List<Account> carriedBy(Route route) {
        ClusterPeer peer = peers.of(route);
        return peer == null
                ? List.of()
                : accounts.all().stream()
                        .filter(account -> peer.carries(route, account))
                        .toList();
    }

    /** Handles a new account. Any thread. */
    public void accountAdded(Account account) {
        owner.run(() -> peers.all()
                .forEach(peer -> peer.routes().forEach(route -> route.added(account, peer.carries(route, account)))));
    }

    /** Handles a removed account. Any thread. */
    public void accountRemoved(Account account) {
        owner.run(() -> peers.all().forEach(peer -> peer.routes().forEach(route -> route.removed(account))));
    }

    /** The remote server has responded on {@code route}, so the soliciting server opens the next route. */
    void confirmed(Route route) {
        openNext(route.requestToSameServer(), peers.of(route), dialer -> dialer.start(0));
    }

    private void openNext(@Nullable RouteRequest request, @Nullable ClusterPeer peer, Consumer<Dialer> start) {
        RouteRequest next = request == null || peer == null || isStopped ? null : peer.openNext(request);
        if (peer != null && next != null) {
            start.accept(new RouteDialer(this, next, peer.id(), () -> 1).dialer());
        }
    }

    /** Handles a closed route. */
    void ended(Route route, CloseReason reason) {
        ClusterPeer peer = peers.of(route);
        boolean wasInUse = peer != null && peer.remove(route);
        openingFailed(route.request(), reason == CloseReason.PARSE_ERROR ? REJECTED_NANOS : PAUSE_NANOS);
        peers.publishRoutes();
        boolean isWanted = reason != CloseReason.ROUTE_REMOVED;
        if (peer != null && wasInUse && !peer.isConnected()) {
            peers.remove(peer);
            configurations.left(peer.id());
            agreeOnId(peer.info());
            if (isWanted && !isStopped && !peer.isLeaving()) {
                lostPeers.lost(peer, route, peers.all());
                lookFor(peer, route);
            }
        } else if (wasInUse && isWanted) {
            openNext(route.requestToSameServer(), peer, Dialer::restart); // its accounts have no other route
        }
        boolean isSelf = reason == CloseReason.DUPLICATE_SERVER_NAME;
        if (!isSelf) {
            dialers.matching(dialer -> dialer.request() == route.request() || (peer != null && dialer.isFor(peer.id())))
                    .forEach(dialer -> dialer.dialer().restart());
        }
    }

    /** A pooled route has failed to open: dials it again after a delay, because its accounts have no other route. */
    private void openingFailed(@Nullable RouteRequest request, long pauseNanos) {
        for (ClusterPeer peer : peers.all()) {
            if (peer.openingFailed(request)) {
                openNext(request, peer, dialer -> dialer.start(pauseNanos));
            }
        }
    }

    /** Redials a lost server that is not configured, since the cause may have been the network. */
    private void lookFor(ClusterPeer lost, Route route) {
        boolean isKnown = !dialers.matching(dialer -> dialer.isFor(lost.id())).isEmpty();
        if (!isKnown) {
            RouteRequest request = Gossip.requestBack(route, lost.info());
            dialers.addDiscovered(request, lost.id()).start(route.request() == null ? OTHERS_TURN_NANOS : 0);
        }
    }

    /** Handles a subsequent INFO on {@code route}, about the remote server itself or about a third one. */
    void informed(Route route, PeerHandshake said) {
        ClusterPeer sender = peers.of(route);
        if (sender == null) {
            return;
        }
        if (!said.text("gateway").isEmpty()) {
            events.clusterHeard(said.text("gateway"), said.texts("gateway_urls"));
        } else if (AccountPins.isAbout(said)) {
            openNext(pins.informed(route, sender, said, settings), sender, dialer -> dialer.start(0));
        } else if (said.serverId().equals(sender.id())) {
            sender.update(said);
            configurations.heard(said);
            agreeOnId(said);
            if (!said.cluster().isEmpty()) {
                takeOver(ClusterName.of(said));
            }
            peers.publishUrls();
        } else if (!isStopped
                && !said.serverId().isEmpty()
                && !said.serverId().equals(settings.info().serverId())
                && peers.find(said.serverId()) == null) {
            RouteRequest request = Gossip.request(said);
            dialers.heardOf(request, said.serverId());
        }
    }

    // ---- connecting ----

    /** Starts accepting routes, and connects to the configured servers. */
    public void start() {
        port.accept(socket -> opened(socket, null));
        List<RouteRequest> configured = settings.requests();
        owner.run(() -> {
            dialers.addConfigured(configured);
            owner.timers().after(FIRST_PEER_NANOS, this::stopWaitingForId);
        });
    }

    private void stopWaitingForId() {
        if (id.text() == null) {
            id.stopWaiting();
            events.clusterIdChanged();
        }
    }

    /** Skips the current reconnect delays of the configured servers. Any thread. */
    public void connectNow() {
        owner.run(() -> dialers.matching(dialer -> dialer.request().isConfigured())
                .forEach(dialer -> dialer.dialer().expedite()));
    }

    Dialer dialer(RouteDialer target) {
        boolean hasBackoff =
                settings.options().connectBackoff() || !target.request().isConfigured();
        return dialerFactory.create(PAUSE_NANOS, hasBackoff, target);
    }

    boolean isConnected(String serverId, RouteSlot slot) {
        ClusterPeer peer = peers.find(serverId);
        return serverId.equals(settings.info().serverId()) || (peer != null && peer.at(slot) != null);
    }

    void gaveUp(RouteDialer dialer) {
        dialers.remove(dialer);
        openingFailed(dialer.request(), PAUSE_NANOS);
    }

    // ---- external changes ----

    /**
     * Loads the settings of a reload, which may change all but the listen address.
     *
     * @return the action that applies them
     */
    public Runnable prepare(BrokerOptions options) {
        RouteSettings changed = RouteSettings.of(options, self, port.address(), host);
        return () -> apply(changed, changed.requests());
    }

    private void apply(RouteSettings changed, List<RouteRequest> configured) {
        // Before the reload returns: the next connection must use the new certificate and credentials.
        RouteSettings before = settings;
        settings = changed;
        host.closeUnpinned(KIND, before.options().tls(), changed.options().tls());
        host.reloadCompression(KIND);
        info.updateAndGet(said -> said.withChangesOf(before.info(), changed.info()));
        owner.run(() -> {
            rename(changed.options().name());
            peers.reloadLimits(changed.limits());
            dialers.matching(dialer -> dialer.request().isConfigured())
                    .forEach(dialer ->
                            dialer.dialer().useBackoff(changed.options().connectBackoff()));
            if (changed.options().noAdvertise() != before.options().noAdvertise()) {
                peers.publishUrls();
            }
            dialers.retainConfigured(configured).forEach(this::disconnect);
            dialers.addConfigured(configured);
            pins.reloaded(before.pinnedAccounts(), changed.pinnedAccounts(), introduction());
            peers.closeRejectedBy(changed.login());
            peers.all().forEach(peer -> peer.routes().forEach(Route::reloadPermissions));
            if (!Objects.equals(changed.options().login(), before.options().login())) {
                peers.closeAll(CloseReason.AUTHENTICATION_EXPIRED);
            } else if (changed.options().poolSize() != before.options().poolSize()) {
                peers.closeAll(CloseReason.CLIENT_CLOSED); // the pool is agreed on when two servers connect
            }
        });
    }

    /** Open routes stay, so that a cluster is renamed by reloading one server after the other. */
    private void rename(@Nullable String configured) {
        if (configured != null && !name.equals(new ClusterName(configured, false))) {
            name = new ClusterName(configured, false);
            host.log().info("Cluster name updated to " + configured);
            peers.broadcast(introduction());
            events.clusterNamed(configured);
        }
    }

    private void disconnect(RouteDialer dialer) {
        peers.all().stream()
                .filter(peer -> dialer.isFor(peer.id()))
                .flatMap(peer -> List.copyOf(peer.routes()).stream())
                .toList()
                .forEach(route -> route.connection().requestClose(CloseReason.ROUTE_REMOVED));
    }

    /** Gives the other servers the {@linkplain SharedConfiguration digests} of this one, if they have changed. Any thread. */
    public void share(Map<String, String> digests) {
        owner.run(() -> {
            if (configurations.use(digests)) {
                peers.all().forEach(peer -> peer.routes().stream().findFirst().ifPresent(Route::sendDigests));
            }
        });
    }

    PeerConfigurations configurations() {
        return configurations;
    }

    /** In what the configuration of this server differs from those of the others. Any thread. */
    public List<PeerConfigurations.Difference> configurationDifferences() {
        return configurations.differences();
    }

    /** From now on, misses only those of the lost servers that are configured. Any thread. */
    public void forgetLostServers() {
        owner.run(lostPeers::forgetAll);
    }

    /** Changes this server's INFO, and sends it to all others. Any thread. */
    public void inform(UnaryOperator<PeerHandshake> change) {
        info.updateAndGet(change);
        owner.run(() -> peers.broadcast(introduction()));
    }

    /** Sends an INFO that is not about this server to all other servers. Any thread. */
    public void sendInfo(PeerHandshake news) {
        owner.run(() -> peers.broadcast(news));
    }

    /** Completes after a {@linkplain PeerConnection#roundTrip round trip} on each route. Any thread. */
    public CompletableFuture<Void> roundTrip() {
        return peers.roundTrip();
    }

    /** The distinct values of a field of the other servers' INFO. Any thread. */
    public List<String> said(String field) {
        return peers.infoValues(field);
    }

    /** The names of the connected servers, or of those among them that can hold replicas. */
    public Set<String> servers(boolean withReplicas) {
        return Set.copyOf(said(withReplicas ? RouteChecks.REPLICA_FIELD : "server_name"));
    }

    /** Stops dialing, and closes the port and all routes. */
    @Override
    public void close() {
        port.close();
        owner.run(() -> {
            isStopped = true;
            dialers.stop();
            peers.closeAll(CloseReason.SERVER_SHUTDOWN);
        });
    }

    /** See {@link RouteDialers#configuredServers}. */
    public int configuredServers() {
        return dialers.configuredServers();
    }

    /** The servers without a route: the recently lost ones by name, and other configured ones by address. Any thread. */
    public List<String> missingServers() {
        Map<String, String> missing = new HashMap<>(dialers.configuredAddresses());
        missing.putAll(lostPeers.names());
        missing.remove(settings.info().serverId());
        peers.infoValues("server_id").forEach(missing::remove);
        return missing.values().stream().sorted().toList();
    }

    /** The name of the cluster. */
    public String clusterName() {
        return name.text();
    }

    /** What distinguishes the cluster from others of its name; see {@link ClusterId#text}. Any thread. */
    public @Nullable String clusterId() {
        return id.text();
    }

    /** All connections, for monitoring. Any thread. */
    public List<RouteFigures> figures(boolean withSubscriptions) {
        return peers.figures(withSubscriptions);
    }
}
