package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.auth.Authentication;
import dev.natsbroker.broker.auth.ConnectionAdmission;
import dev.natsbroker.broker.cluster.DialerFactory;
import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerHost;
import dev.natsbroker.broker.cluster.PeerLimits;
import dev.natsbroker.broker.cluster.PeerPort;
import dev.natsbroker.broker.cluster.PeerSocket;
import dev.natsbroker.broker.config.AccountLimits;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.CompressionOptions;
import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.config.LeafNodeKeys;
import dev.natsbroker.broker.config.LeafNodeOptions;
import dev.natsbroker.broker.config.LeafRemoteOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.subject.Subjects;
import dev.natsbroker.broker.transport.AcceptGuard;
import dev.natsbroker.broker.transport.BindFailedException;
import dev.natsbroker.broker.transport.TlsSetup;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leaf node listener, and the leaf node connections of this server.
 *
 * <p>Dialing is owned by one event loop; everything else may be queried from any thread.
 */
public final class LeafNodes implements AutoCloseable {
    /** The reconnect delay after an error that only a configuration change can fix, such as a loop. */
    static final long LONG_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long REVIEW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(2);

    private static final int LOOP_ID_LENGTH = 22;
    private static final int CLOSED_MAX = 1_000;
    private static final String KIND = "Leafnode";

    private final PeerHost host;
    private final @Nullable PeerPort port;
    private final LoopContext owner;
    private final DialerFactory dialers;

    /** The options at the start; a reload changes only {@link #tls}, {@link #compression}, {@link #maxPayload} and {@link #remotes}. */
    private final BrokerOptions options;

    private final PeerHandshake info;
    private final PeerLimits limits;
    private final Supplier<ConnectionAdmission> admission;
    private final Supplier<@Nullable String> cluster;
    private final Supplier<@Nullable String> clusterId;
    private final JetStreamExtension extension;
    private final LeafRemotes remotes;
    private volatile @Nullable TlsSetup tls;
    private volatile CompressionOptions compression;
    private volatile int maxPayload;
    private final LearnedLimits learnedLimits = new LearnedLimits();
    private final List<LeafNode> open = new CopyOnWriteArrayList<>();
    private final Queue<ClosedLeafNode> closed = new LinkedBlockingQueue<>(CLOSED_MAX);
    private final Map<Account, String> loopDetection;
    private final AtomicBoolean followsExtension = new AtomicBoolean();
    private volatile List<String> urls = List.of();
    private volatile List<String> urlsOfOthers = List.of();
    private volatile LeafWatcher watcher = LeafWatcher.NONE;
    private volatile List<String> webSocketUrlsOfOthers = List.of();
    private volatile boolean isStopped;

    /**
     * Binds the listener, if one is configured; connections are accepted and solicited once {@link #start} is called.
     *
     * @param self the INFO fields that this server sends to all other servers
     * @param admission supplies the current admission, which is replaced on each change
     * @param cluster the name of this server's cluster; null for a standalone server
     * @param clusterId distinguishes that cluster from others of its name; may be empty, and is null until it is known
     * @throws BindFailedException if the address cannot be listened on
     * @throws IllegalArgumentException if a configured file or key is invalid
     */
    public LeafNodes(
            BrokerOptions options,
            PeerHandshake self,
            PeerHost host,
            Supplier<ConnectionAdmission> admission,
            Supplier<@Nullable String> cluster,
            Supplier<@Nullable String> clusterId,
            JetStreamExtension extension) {
        LeafNodeOptions leafs = options.leafNodes();
        this.host = host;
        this.loopDetection = host.accounts().newTable();
        this.port = leafs.port() == 0
                ? null
                : PeerPort.open(
                        leafs.host(),
                        leafs.port(),
                        host.network(),
                        new AcceptGuard(AcceptGuard.Kind.LEAF_NODE, () -> tls != null, host.log()));
        this.owner = host.owner();
        this.dialers = new DialerFactory(host);
        this.options = options;
        this.info = self.with("host", leafs.host())
                .with("port", port == null ? 0 : port.address().getPort())
                .with("jetstream", options.jetStream().enabled())
                .with("domain", Objects.requireNonNullElse(options.jetStream().domain(), ""));
        Duration ping = options.get(LeafNodeKeys.PING_INTERVAL);
        Integer pingMax = options.get(LeafNodeKeys.PING_MAX);
        this.limits = PeerLimits.of(
                options,
                leafs.writeDeadline(),
                Objects.requireNonNullElse(ping, options.timing().pingInterval()),
                Objects.requireNonNullElse(pingMax, options.timing().pingMax()),
                Objects.requireNonNullElse(leafs.authTimeout(), DEFAULT_TIMEOUT));
        this.admission = admission;
        this.cluster = cluster;
        this.clusterId = clusterId;
        this.extension = extension;
        this.tls = tlsOfPort(options, host);
        this.compression = leafs.compression();
        this.maxPayload = options.limits().maxPayloadBytes();
        this.remotes = new LeafRemotes(options, this);
    }

    /**
     * Checks the remotes, as a start does.
     *
     * @throws IllegalArgumentException if one cannot be used
     */
    public static void checkRemotes(BrokerOptions options, BrokerClock clock) {
        for (LeafRemoteOptions remote : options.leafNodes().remotes()) {
            LeafRemotes.requireAccount(remote, options);
            Path file = remote.credentials();
            LeafRemotes.setupOf(remote, file == null ? null : LeafRemotes.read(file), clock);
        }
    }

    private static @Nullable TlsSetup tlsOfPort(BrokerOptions options, PeerHost host) {
        TlsOptions tls = options.leafNodes().tls();
        return tls == null ? null : new TlsSetup(tls, false, host.clock(), host.log());
    }

    /** Loads the reloadable settings: certificates, compression, the payload limit and remotes. Returns the action that applies them. */
    public Runnable prepare(BrokerOptions next) {
        TlsSetup ofPort = tlsOfPort(next, host);
        List<RemoteSetup> wanted = remotes.load(next);
        return () -> {
            tls = ofPort;
            maxPayload = next.limits().maxPayloadBytes();
            refresh();
            remotes.apply(wanted);
            compression = next.leafNodes().compression();
            host.reloadCompression(KIND);
            followExtension();
        };
    }

    /** Forgets the limits that other servers have revealed by closing a connection. Each may cost another one, so only the operator asks for it. */
    public void forgetLearnedLimits() {
        if (learnedLimits.clear()) {
            refresh();
        }
    }

    /** The listen address; null without a listener. */
    public @Nullable InetSocketAddress address() {
        return port == null ? null : port.address();
    }

    /** Replaces the watcher that is notified when leaf nodes connect and disconnect. */
    public void watch(LeafWatcher newWatcher) {
        watcher = newWatcher;
    }

    /** Applies a change of the configuration, of an account or of the cluster's name or id to the open connections. */
    public void refresh() {
        open.forEach(LeafNodes::refresh);
    }

    private static void refresh(LeafNode node) {
        node.connection().loop().run(() -> {
            node.refresh();
            node.connection().flush();
        });
    }

    /** Applies the changed JWTs of these accounts to their connections and remotes. */
    public void accountsChanged(Set<String> names) {
        for (String name : names) {
            for (Authentication.Peer peer : admission.get().peers().of(name)) {
                if (peer instanceof LeafNode node) {
                    refresh(node);
                }
            }
        }
        if (remotes.useAny(names)) {
            open.stream()
                    .filter(node -> node instanceof SolicitedLeafNode solicited
                            && names.contains(solicited.remote().account().name()))
                    .forEach(LeafNodes::refresh);
            remotes.followAccounts();
        }
    }

    private void forEachAccepted(Consumer<AcceptedLeafNode> action) {
        for (LeafNode node : open) {
            if (node instanceof AcceptedLeafNode accepted) {
                accepted.connection().loop().run(() -> action.accept(accepted));
            }
        }
    }

    // ---- queries of connections ----

    PeerHost host() {
        return host;
    }

    LeafNodeOptions options() {
        return options.leafNodes();
    }

    Supplier<ConnectionAdmission> admission() {
        return admission;
    }

    JetStreamExtension extension() {
        return extension;
    }

    /** The compression of inbound connections. */
    CompressionOptions compression() {
        return compression;
    }

    LeafWatcher watcher() {
        return watcher;
    }

    /** Whether a server of the cluster {@code name} belongs to this one's cluster. */
    boolean isOwnCluster(String name) {
        return name.equals(cluster.get());
    }

    /** The cluster name that this server reports; its own name if it is standalone. */
    String clusterOrServer() {
        return Objects.requireNonNullElse(cluster.get(), info.serverName());
    }

    @Nullable
    String clusterId() {
        return clusterId.get();
    }

    /** Whether other servers may be connected to this one by routes; leaf nodes that only share a cluster name are kept apart. */
    boolean hasRoutes() {
        return options.cluster().enabled();
    }

    boolean hasRoutesOrGateways() {
        return hasRoutes() || options.gateway().enabled();
    }

    PeerLimits limits() {
        return limits;
    }

    int maxPayload() {
        return maxPayload;
    }

    LearnedLimits learnedLimits() {
        return learnedLimits;
    }

    /** The limit for the subscriptions of a connection; negative for none. */
    int maxSubscriptions() {
        int max = options.limits().maxSubscriptions();
        return max > 0 ? max : AccountLimits.UNLIMITED;
    }

    /** A subject that only this server subscribes to; if another server announces interest in it, there is a loop. */
    String loopDetection(Account account) {
        return loopDetection.computeIfAbsent(
                account, each -> LeafNode.LOOP_DETECTION + host.randomName(LOOP_ID_LENGTH));
    }

    /** The INFO for inbound connections. */
    PeerHandshake introduction() {
        return info.with("cluster", Objects.requireNonNullElse(cluster.get(), ""))
                .with("auth_required", true)
                .with("tls_required", tls != null)
                .with("info_on_connect", true)
                .with(LeafPeer.HAS_ROUTES, hasRoutes())
                .with("ip", urls.isEmpty() ? "" : urls.get(0))
                .with("ws_connect_urls", webSocketUrlsOfOthers)
                .with(
                        "leafnode_urls",
                        Stream.concat(urls.stream(), urlsOfOthers.stream())
                                .distinct()
                                .toList());
    }

    /** The fields that describe this server on solicited connections. */
    PeerHandshake self() {
        return PeerHandshake.empty()
                .with("version", info.text("version"))
                .with("server_id", info.serverId())
                .with("name", info.serverName())
                .with("domain", info.text("domain"))
                .with("cluster", clusterOrServer())
                .with("headers", info.is("headers"))
                .with("jetstream", info.is("jetstream"))
                .with("go", info.text("go"))
                .with(PeerHandshake.COUNTS_RETRIES, true)
                .with(LeafPeer.HAS_ROUTES, hasRoutes())
                .with("protocol", info.number("proto"));
    }

    /**
     * Counts a new connection of {@code account}, which the caller must then establish.
     *
     * @param max the limit across all servers; negative for no limit
     * @return whether the connection is within the limit
     */
    boolean tryCount(Account account, int max) {
        return account.leafNodes().tryAdd(max, host.clock().nanoTime());
    }

    // ---- connection lifecycle ----

    /** Creates the connection of an inbound WebSocket leaf node; on its loop. */
    public PeerConnection accept(InetSocketAddress address, LoopContext loop) {
        return connection(address, loop, null, ConnectionType.LEAFNODE_WS);
    }

    private PeerConnection connection(
            InetSocketAddress address, LoopContext loop, @Nullable LeafRemote remote, ConnectionType type) {
        return new PeerConnection(
                host,
                KIND,
                remote == null ? limits : remote.limits(limits),
                loop,
                address,
                made -> remote == null
                        ? new AcceptedLeafNode(made, this, type)
                        : new SolicitedLeafNode(made, this, remote));
    }

    /** Handles a new socket, on its loop: outbound to {@code remote}, or inbound if that is null. */
    void opened(PeerSocket socket, @Nullable LeafRemote remote) {
        PeerConnection connection = connection(socket.address(), socket.loop(), remote, ConnectionType.LEAFNODE);
        if (remote == null) {
            socket.acceptWithInfo(connection, tls);
        } else {
            owner.run(remote::opened);
            connection.speaksProtocol();
            socket.acceptWithInfo(connection, null); // the session begins TLS, before or after INFO
            remote.attach(connection);
        }
    }

    /** Registers a connection after its handshake. An older connection of the same server is stale, and is closed. */
    void established(LeafNode node) {
        LeafPeer peer = Objects.requireNonNull(node.peer());
        if (!node.isSolicited()) {
            open.stream()
                    .filter(each -> !each.isSolicited() && isSame(each.peer(), peer))
                    .forEach(each -> each.connection().loop().run(() -> {
                        each.connection().fail("Duplicate Remote LeafNode Connection", CloseReason.DUPLICATE_ROUTE);
                        each.connection().flush();
                    }));
        }
        open.add(node);
        if (!node.isSolicited() || !peer.isHub()) {
            watcher.extended(peer.account());
        }
        host.accounts().leafNodesChanged(peer.account());
        node.connection()
                .logInfo("Leafnode connection " + (peer.isHub() ? "to hub" : "from") + " "
                        + Subjects.quote(peer.name()) + " for account "
                        + peer.account().name());
        if (isStopped) {
            node.connection().requestClose(CloseReason.SERVER_SHUTDOWN);
        }
    }

    private static boolean isSame(@Nullable LeafPeer one, LeafPeer other) {
        return one != null && one.isSameAs(other);
    }

    void ended(LeafNode node, CloseReason reason) {
        LeafPeer peer = node.peer();
        if (open.remove(node) && peer != null) {
            remember(new ClosedLeafNode(
                    Objects.requireNonNull(node.figures(false)),
                    reason,
                    host.clock().now()));
            peer.account().leafNodes().remove();
            host.accounts().leafNodesChanged(peer.account());
        }
        if (node instanceof SolicitedLeafNode solicited && !isStopped) {
            owner.run(() -> solicited.remote().reconnect());
        }
    }

    private void remember(ClosedLeafNode ended) {
        while (!closed.offer(ended)) {
            closed.poll();
        }
    }

    /** The most recently closed connections, oldest first. Any thread. */
    public List<ClosedLeafNode> closed() {
        return List.copyOf(closed);
    }

    DialerFactory dialers() {
        return dialers;
    }

    // ---- external changes ----

    /** Starts accepting leaf nodes, which reach this server at {@code addresses}, and connects to the configured remotes. */
    public void start(List<String> addresses) {
        urls = addresses;
        remotes.start();
        followExtension();
        if (port != null) {
            port.accept(socket -> opened(socket, null));
        }
    }

    /** Starts to review the requests to extend JetStream, if the options call for it and it has not begun. */
    private void followExtension() {
        if (extension().isWanted() && !followsExtension.getAndSet(true)) {
            owner.run(this::reviewExtension);
        }
    }

    private void reviewExtension() {
        for (LeafNode node : open) {
            if (node instanceof SolicitedLeafNode solicited) {
                solicited.connection().loop().run(solicited::reviewExtension);
            }
        }
        if (!isStopped) {
            owner.timers().after(REVIEW_NANOS, this::reviewExtension);
        }
    }

    /**
     * Advertises the leaf node addresses of the other servers of the cluster. On the owner. A stopping server does not advertise the loss of
     * its routes, because a leaf node that is just connecting needs those addresses to fail over.
     */
    public void advertise(List<String> addresses) {
        if (!isStopped && !addresses.equals(urlsOfOthers)) {
            urlsOfOthers = addresses;
            forEachAccepted(AcceptedLeafNode::sendInfo);
        }
    }

    /** Advertises the addresses for WebSocket leaf nodes. On the owner. */
    public void advertiseWebSockets(List<String> addresses) {
        if (!isStopped && !addresses.equals(webSocketUrlsOfOthers)) {
            webSocketUrlsOfOthers = addresses;
            forEachAccepted(AcceptedLeafNode::sendInfo);
        }
    }

    /** Closes the port and all connections. */
    @Override
    public void close() {
        if (port != null) {
            port.close();
        }
        remotes.stop();
        isStopped = true;
        open.forEach(node -> node.connection().requestClose(CloseReason.SERVER_SHUTDOWN));
    }

    /** All connections, for monitoring. Any thread. */
    public List<LeafFigures> figures(boolean withSubscriptions) {
        return open.stream()
                .map(node -> node.figures(withSubscriptions))
                .filter(Objects::nonNull)
                .toList();
    }

    /** The remotes that have no established connection. Any thread. */
    public List<LeafRemoteOptions> unconnectedRemotes() {
        Set<LeafRemote> unconnected = new LinkedHashSet<>(remotes.all());
        for (LeafNode node : open) {
            if (node instanceof SolicitedLeafNode solicited) {
                unconnected.remove(solicited.remote());
            }
        }
        return unconnected.stream().map(LeafRemote::options).toList();
    }
}
