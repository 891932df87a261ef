package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.auth.ConnectionAdmission;
import dev.natsbroker.broker.cluster.DialerFactory;
import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerHost;
import dev.natsbroker.broker.cluster.PeerSocket;
import dev.natsbroker.broker.config.CompressionOptions;
import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.config.LeafNodeOptions;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.message.QueueNames;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.subject.Subjects;
import dev.natsbroker.broker.transport.Network;
import dev.natsbroker.broker.transport.TlsSetup;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leaf node connections of this server.
 *
 * <p>Dialing is owned by one event loop; everything else may be queried from any thread.
 */
public final class LeafNodes {
    /** The reconnect delay after an error that only a configuration change can fix, such as a loop. */
    static final long LONG_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long REVIEW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The limit for control lines between servers, as a multiple of the limit for clients. */
    private static final int LINE_FACTOR = 16;

    private static final String CHARACTERS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    private static final int NONCE_LENGTH = 15;
    private static final int LOOP_ID_LENGTH = 22;
    private static final int CLOSED_MAX = 1_000;
    private static final String KIND = "Leafnode";

    private final PeerHost host;
    private final Accounts accounts;
    private final LoopContext owner;
    private final DialerFactory dialers;
    private final LeafSettings settings;
    private volatile @Nullable TlsSetup tls;
    private volatile CompressionOptions compression;
    private final List<LeafNode> open = new CopyOnWriteArrayList<>();
    private final Queue<ClosedLeafNode> closed = new LinkedBlockingQueue<>(CLOSED_MAX);
    private final Map<Account, String> loopDetection = new ConcurrentHashMap<>();
    private final AtomicBoolean followsExtension = new AtomicBoolean();
    private volatile List<String> urls = List.of();
    private volatile List<String> urlsOfOthers = List.of();
    private volatile LeafWatcher watcher = LeafWatcher.NONE;
    private volatile List<String> webSocketUrlsOfOthers = List.of();
    private volatile boolean isStopped;

    /**
     * The leaf nodes of one server.
     *
     * @param loops serve the connections; the first loop owns this object
     * @param tls the TLS of the port; null for plain text
     */
    LeafNodes(
            PeerHost host,
            Accounts accounts,
            List<LoopContext> loops,
            Network network,
            LeafSettings settings,
            @Nullable TlsSetup tls) {
        this.host = host;
        this.accounts = accounts;
        this.owner = loops.get(0);
        this.dialers = new DialerFactory(loops, network, host.random());
        this.settings = settings;
        this.tls = tls;
        this.compression = settings.options().compression();
    }

    /** Applies new certificates to future connections. */
    void use(@Nullable TlsSetup changed) {
        tls = changed;
    }

    /** Applies the compression of the port and of the remotes, also to open connections. */
    void reloadCompression(CompressionOptions ofPort) {
        compression = ofPort;
        host.reloadCompression(KIND);
    }

    /** Replaces the watcher that is notified when leaf nodes connect and disconnect. */
    public void watch(LeafWatcher newWatcher) {
        watcher = newWatcher;
    }

    /** Applies a change of the configuration, of an account or of the cluster's name to the open connections. */
    public void refresh() {
        open.forEach(node -> node.connection().loop().run(() -> {
            node.refresh();
            node.connection().flush();
        }));
    }

    private void forEachAccepted(Consumer<AcceptedLeafNode> action) {
        for (LeafNode node : open) {
            if (node instanceof AcceptedLeafNode accepted) {
                accepted.connection().loop().run(() -> action.accept(accepted));
            }
        }
    }

    // ---- queries of connections ----

    BrokerClock clock() {
        return host.clock();
    }

    ServerLog log() {
        return host.log();
    }

    RandomGenerator random() {
        return host.random();
    }

    LeafNodeOptions options() {
        return settings.options();
    }

    Supplier<ConnectionAdmission> admission() {
        return settings.admission();
    }

    JetStreamExtension extension() {
        return settings.extension();
    }

    /** The compression of inbound connections. */
    CompressionOptions compression() {
        return compression;
    }

    LeafWatcher watcher() {
        return watcher;
    }

    /** Whether a server of {@code cluster} belongs to this one's cluster. */
    boolean isOwnCluster(String cluster) {
        return cluster.equals(settings.cluster().get());
    }

    /** The cluster name that this server reports; its own name if it is standalone. */
    String clusterOrServer() {
        return Objects.requireNonNullElse(
                settings.cluster().get(), settings.info().serverName());
    }

    /** Whether other servers may be connected to this one by routes. */
    boolean hasRoutes() {
        return settings.hasRoutes();
    }

    @Nullable
    Account account(String name) {
        return accounts.find(name);
    }

    int maxControlLine() {
        return settings.maxControlLine() * LINE_FACTOR;
    }

    int maxPayload() {
        return settings.maxPayload();
    }

    int maxSubscriptions() {
        return settings.maxSubscriptions();
    }

    /** The queue names of the current message in the decoder of {@code loop}. */
    QueueNames queuesOf(LoopContext loop) {
        return host.decoderOf(loop).queues();
    }

    String newNonce() {
        return randomText(NONCE_LENGTH);
    }

    private String randomText(int length) {
        StringBuilder text = new StringBuilder(length);
        for (int i = 0; i < length; i++) {
            text.append(CHARACTERS.charAt(host.random().nextInt(CHARACTERS.length())));
        }
        return text.toString();
    }

    /** A subject that only this server subscribes to; if another server announces interest in it, there is a loop. */
    String loopDetection(Account account) {
        return loopDetection.computeIfAbsent(account, each -> "$LDS." + randomText(LOOP_ID_LENGTH));
    }

    /** The INFO for inbound connections. */
    PeerHandshake introduction() {
        return settings.info()
                .with("cluster", Objects.requireNonNullElse(settings.cluster().get(), ""))
                .with("auth_required", true)
                .with("tls_required", tls != null)
                .with("info_on_connect", true)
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
                .with("version", settings.info().text("version"))
                .with("server_id", settings.info().serverId())
                .with("name", settings.info().serverName())
                .with("domain", settings.info().text("domain"))
                .with("cluster", clusterOrServer())
                .with("headers", settings.info().is("headers"))
                .with("jetstream", settings.info().is("jetstream"))
                .with("protocol", settings.info().number("proto"));
    }

    /**
     * Counts a new connection of {@code account}, which the caller must then establish.
     *
     * @param max the limit across all servers; negative for no limit
     * @return whether the connection is within the limit
     */
    boolean tryCount(Account account, int max) {
        return account.leafNodes().tryAdd(max, clock().nanoTime());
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
                remote == null ? settings.limits() : remote.limits(settings.limits()),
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
        accounts.leafNodesChanged(peer.account());
        host.log()
                .info(node.connection().label() + "Leafnode connection " + (peer.isHub() ? "to hub" : "from") + " "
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
            remember(new ClosedLeafNode(Objects.requireNonNull(node.figures(false)), reason, clock().now()));
            peer.account().leafNodes().remove();
            accounts.leafNodesChanged(peer.account());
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

    /** Runs {@code task} on the loop that owns the dialers. */
    void onOwner(Runnable task) {
        owner.run(task);
    }

    DialerFactory dialers() {
        return dialers;
    }

    // ---- external changes ----

    /** Advertises {@code addresses} to inbound leaf nodes. */
    void start(List<String> addresses) {
        urls = addresses;
    }

    /** Starts to review the requests to extend JetStream, if the options call for it and it has not begun. */
    void followExtension() {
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

    /** Closes all connections. */
    void stop() {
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
}
