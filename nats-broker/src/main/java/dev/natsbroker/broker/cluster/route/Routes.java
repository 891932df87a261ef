package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.cluster.Dialer;
import dev.natsbroker.broker.cluster.DialerFactory;
import dev.natsbroker.broker.cluster.GatewayReplies;
import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerHost;
import dev.natsbroker.broker.cluster.PeerSocket;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.QueueNames;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.routing.MatchCache;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.subject.Subjects;
import dev.natsbroker.broker.transport.Network;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the routes of this server: which servers it dials, and which of two duplicate routes it keeps.
 *
 * <p>Owned by one event loop, {@link #owner()}; connections of other loops ask it there.
 */
public final class Routes {
    /** The subscriptions that other servers have to know. */
    static final Predicate<Subscription> ANNOUNCED =
            subscription -> subscription.sink().isAnnounced();

    /** Control lines between servers may be so many times longer than those of clients. */
    private static final int LINE_FACTOR = 16;

    /** The field of INFO by which a nats-server asks to give an account a connection of its own. */
    private static final String PIN_REQUEST = "route_acc_add_reqid";

    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The delay after the other server has rejected a route: it may have been busy, or differ in its configuration. */
    private static final long REFUSED_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** How long a server that had dialed this one has to reconnect, before this one dials. */
    private static final long OTHERS_TURN_NANOS = TimeUnit.SECONDS.toNanos(3);
    /** By then those who have heard of a new server have connected to it, so that it does not dial them at the same time. */
    private static final long GOSSIP_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final String KIND = "Router";

    private final PeerHost host;
    private final Accounts accounts;
    private final LoopContext owner;
    private final DialerFactory dialerFactory;
    private final RouteEvents events;
    private volatile RouteSettings settings;
    private final ClusterPeers peers;
    private final RouteDialers dialers;
    private volatile ClusterName name;
    private final AtomicReference<PeerHandshake> info;
    private volatile GatewayReplies.Listener gatewayReplies = GatewayReplies.Listener.NONE;
    private boolean isStopped;

    /**
     * The routes of one server.
     *
     * @param loops serve the connections; the first one owns this
     * @param name the name of the cluster until another one is taken over
     */
    Routes(
            PeerHost host,
            Accounts accounts,
            List<LoopContext> loops,
            Network network,
            RouteSettings settings,
            ClusterName name,
            RouteEvents events) {
        this.host = host;
        this.accounts = accounts;
        this.owner = loops.get(0);
        this.dialerFactory = new DialerFactory(loops, network, host.random());
        this.settings = settings;
        this.name = name;
        this.info = new AtomicReference<>(settings.info());
        this.events = events;
        this.peers = new ClusterPeers(events);
        this.dialers = new RouteDialers(this, network);
    }

    /** The loop that owns this. */
    LoopContext owner() {
        return owner;
    }

    ServerLog log() {
        return host.log();
    }

    // ---- what connections ask on their own loops ----

    RouteEvents events() {
        return events;
    }

    RouteSettings settings() {
        return settings;
    }

    /** This server's INFO. */
    PeerHandshake introduction() {
        return name.addTo(info.get());
    }

    /** This server's CONNECT. */
    PeerHandshake credentials(RouteRequest request) {
        return name.addTo(settings.credentials(request.login()));
    }

    /** Checks another server's CONNECT. Calls {@code answer} with the rejection or null, possibly on another thread. */
    void check(PeerHandshake connect, @Nullable TlsInfo tls, Consumer<@Nullable RouteRejection> answer) {
        Executor checker = settings.login().isSlow() ? host.slowLogins() : Runnable::run;
        checker.execute(() -> answer.accept(RouteChecks.refusalOfConnect(connect, tls, settings, name)));
    }

    /** Whether this server announces its own subscriptions with this subject and queue group. */
    boolean mayImport(byte[] subject, byte @Nullable [] queue) {
        return settings.imports().maySubscribe(subject, queue);
    }

    /** Whether others may subscribe here with this subject and queue group. */
    boolean mayExport(byte[] subject, byte @Nullable [] queue) {
        return settings.exports().maySubscribe(subject, queue);
    }

    /** Learns of requests from other clusters. */
    GatewayReplies.Listener gatewayReplies() {
        return gatewayReplies;
    }

    /** Sets who learns of requests from other clusters. */
    public void gatewayReplies(GatewayReplies.Listener listener) {
        gatewayReplies = listener;
    }

    /**
     * The route to the server that {@code reply} names, unless that server's interest in it is known already. Any thread.
     *
     * @param reply from another cluster, with the names still before its subject
     */
    public @Nullable LinkSink missingWayOf(Message reply, MatchCache receivers) {
        return ReplyRoutes.missingWayOf(reply, receivers, peers.routes());
    }

    int maxControlLine() {
        return settings.maxControlLine() * LINE_FACTOR;
    }

    @Nullable
    Account account(String accountName) {
        return accounts.find(accountName);
    }

    /** Where the decoder of {@code loop} shows the queue groups that a message is for. */
    QueueNames queuesOf(LoopContext loop) {
        return host.decoderOf(loop).queues();
    }

    // ---- connections that come and go; on the owner ----

    /** A socket is open, which {@code request} has asked for unless it is null; on its loop. */
    void opened(PeerSocket socket, @Nullable RouteRequest request) {
        PeerConnection connection = new PeerConnection(
                host, KIND, settings.limits(), socket.loop(), socket.address(), made -> new Route(made, this, request));
        if (request == null) {
            socket.accept(connection, settings.tls());
        } else {
            socket.connect(connection, settings.tls(), settings.certificateNameOf(request.host()), request.port());
        }
    }

    /** Registers {@code route} to the server whose INFO is {@code said}. Returns the rejection, or null. */
    @Nullable
    RouteRejection register(Route route, PeerHandshake said) {
        if (dialers.isRemoved(route.request())) {
            return RouteRejection.silent("The configuration no longer names this route", CloseReason.ROUTE_REMOVED);
        }
        dialers.found(route.request(), said.serverId());
        RouteRejection refusal = isStopped
                ? RouteRejection.silent("This server stops", CloseReason.SERVER_SHUTDOWN)
                : RouteChecks.refusal(introduction(), said, settings);
        if (refusal != null) {
            return refusal;
        }
        takeOver(ClusterName.of(said));
        ClusterPeer peer = peers.find(said.serverId());
        boolean isNew = peer == null;
        if (peer == null) {
            peer = new ClusterPeer(said, settings);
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
        if (present != null) {
            present.connection().requestClose(CloseReason.DUPLICATE_ROUTE);
        }
        if (isNew) {
            host.log().info(route.connection().label() + "Route connection registered");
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

    /** The accounts whose interest is announced over {@code route}. */
    List<Account> carriedBy(Route route) {
        ClusterPeer peer = peers.of(route);
        return peer == null
                ? List.of()
                : accounts.all().stream()
                        .filter(account -> peer.carries(route, account))
                        .toList();
    }

    /** There is one more account. Any thread. */
    public void accountAdded(Account account) {
        owner.run(() -> peers.all()
                .forEach(peer -> peer.routes().forEach(route -> route.added(account, peer.carries(route, account)))));
    }

    /** The other server has answered over {@code route}: whoever has asked for it opens the next one. */
    void confirmed(Route route) {
        openNext(route.requestToSameServer(), peers.of(route), dialer -> dialer.start(0));
    }

    private void openNext(@Nullable RouteRequest request, @Nullable ClusterPeer peer, Consumer<Dialer> start) {
        RouteRequest next = request == null || peer == null || isStopped ? null : peer.openNext(request);
        if (peer != null && next != null) {
            start.accept(new RouteDialer(this, next, peer.id(), 1).dialer());
        }
    }

    /** {@code route} has ended. */
    void ended(Route route, CloseReason reason) {
        ClusterPeer peer = peers.of(route);
        boolean wasInUse = peer != null && peer.remove(route);
        openingFailed(route.request(), reason == CloseReason.PARSE_ERROR ? REFUSED_NANOS : PAUSE_NANOS);
        peers.publishRoutes();
        boolean isWanted = reason != CloseReason.ROUTE_REMOVED;
        if (peer != null && wasInUse && !peer.isConnected()) {
            peers.remove(peer);
            if (isWanted) {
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

    /** Looks for a server that was lost and that the configuration does not name: it may have been the network. */
    private void lookFor(ClusterPeer lost, Route route) {
        boolean isKnown = !dialers.matching(dialer -> dialer.isFor(lost.id())).isEmpty();
        if (!isStopped && !isKnown && !lost.isLeaving()) {
            PeerHandshake told = lost.info().with("ip", Gossip.addressOf(route, lost.info()));
            dialers.add(Gossip.request(told, settings.options().login()), lost.id(), settings.implicitAttempts())
                    .start(route.request() == null ? OTHERS_TURN_NANOS : 0);
        }
    }

    /** The other server of {@code route} has sent INFO again, about itself or about a third one. */
    void informed(Route route, PeerHandshake said) {
        ClusterPeer sender = peers.of(route);
        if (sender == null) {
            return;
        }
        if (!said.text("gateway").isEmpty()) {
            events.clusterHeard(said.text("gateway"), said.texts("gateway_urls"));
        } else if (!said.text(PIN_REQUEST).isEmpty()) {
            pin(route, sender, said);
        } else if (said.serverId().equals(sender.id())) {
            sender.update(said);
            peers.publishUrls();
        } else if (!isStopped
                && !said.serverId().isEmpty()
                && !said.serverId().equals(settings.info().serverId())
                && peers.find(said.serverId()) == null) {
            RouteRequest request = Gossip.request(said, settings.options().login());
            dialers.heardOf(request, said.serverId(), settings.implicitAttempts());
        }
    }

    /** The other server has reloaded, and waits for the answer. It no longer uses the pool for the account, whatever that is. */
    private void pin(Route route, ClusterPeer sender, PeerHandshake said) {
        String account = said.text("route_account");
        if (account.isEmpty()) {
            return; // an answer
        }
        if (accounts.find(account) != null && sender.pin(account)) {
            log().warn(route.connection().label() + "Account " + Subjects.quote(account)
                    + " has a route of its own until these servers lose each other:"
                    + " add it to cluster.accounts here, and restart");
        }
        route.tell(said.with("route_account", ""));
        openNext(route.requestToSameServer(), sender, dialer -> dialer.start(0));
    }

    // ---- connecting ----

    /** Connects to the servers that the configuration names. */
    void start(Collection<RouteRequest> configured) {
        owner.run(() -> dialers.addConfigured(configured));
    }

    /** Ends the pauses before the next attempts to reach the servers that the configuration names. Any thread. */
    public void connectNow() {
        owner.run(() -> dialers.matching(dialer -> dialer.request().isConfigured())
                .forEach(dialer -> dialer.dialer().hurry()));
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

    // ---- changes from outside ----

    /** Other settings hold from now on, and {@code configured} are the servers that the configuration names. Any thread. */
    void apply(RouteSettings changed, List<RouteRequest> configured) {
        // Before the reload returns: the next connection must meet the new certificate and credentials.
        RouteSettings before = settings;
        settings = changed;
        host.closeUnpinned(KIND, before.options().tls(), changed.options().tls());
        info.updateAndGet(said -> said.withChangesOf(before.info(), changed.info()));
        owner.run(() -> {
            dialers.retainConfigured(configured).forEach(this::disconnect);
            dialers.addConfigured(configured);
            if (changed.changesRightsOf(before)) {
                peers.closeAll(CloseReason.AUTHENTICATION_EXPIRED);
            }
        });
    }

    private void disconnect(RouteDialer dialer) {
        peers.all().stream()
                .filter(peer -> dialer.isFor(peer.id()))
                .flatMap(peer -> List.copyOf(peer.routes()).stream())
                .toList()
                .forEach(route -> route.connection().requestClose(CloseReason.ROUTE_REMOVED));
    }

    /** Changes this server's INFO, and sends it to all others. Any thread. */
    public void inform(UnaryOperator<PeerHandshake> change) {
        info.updateAndGet(change);
        owner.run(() -> peers.broadcast(introduction()));
    }

    /** Sends all others an INFO that is not about this server. Any thread. */
    public void tell(PeerHandshake news) {
        owner.run(() -> peers.broadcast(news));
    }

    /** The distinct values of a field of the other servers' INFO. Any thread. */
    public List<String> said(String field) {
        return peers.infoValues(field);
    }

    /** Stops dialing, and closes all routes. */
    public void stop() {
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

    /** The name of the cluster. */
    public String clusterName() {
        return name.text();
    }

    /** All connections, for monitoring. Any thread. */
    public List<RouteFigures> figures(boolean withSubscriptions) {
        return peers.figures(withSubscriptions);
    }
}
