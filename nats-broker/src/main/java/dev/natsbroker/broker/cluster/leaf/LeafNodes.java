package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.auth.ConnectionAdmission;
import dev.natsbroker.broker.cluster.DialerFactory;
import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerHost;
import dev.natsbroker.broker.cluster.PeerSocket;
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
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leaf node connections of this server.
 *
 * <p>What is about connecting belongs to one event loop; the rest may be asked by any thread.
 */
public final class LeafNodes {
    /** So long nobody connects again after an error that only another configuration mends, such as a loop. */
    static final long LONG_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long REVIEW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Control lines between servers may be so many times longer than those of clients. */
    private static final int LINE_FACTOR = 16;

    private static final String CHARACTERS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    private static final int NONCE_LENGTH = 15;
    private static final int LOOP_ID_LENGTH = 22;
    private static final int CLOSED_MAX = 1_000;

    private final PeerHost host;
    private final Accounts accounts;
    private final LoopContext owner;
    private final DialerFactory dialers;
    private final LeafSettings settings;
    private volatile @Nullable TlsSetup tls;
    private final List<LeafNode> open = new CopyOnWriteArrayList<>();
    private final Queue<ClosedLeafNode> closed = new LinkedBlockingQueue<>(CLOSED_MAX);
    private final Map<Account, String> loopDetection = new ConcurrentHashMap<>();
    private volatile List<LeafRemote> remotes = List.of();
    private volatile List<String> urls = List.of();
    private volatile List<String> urlsOfOthers = List.of();
    private volatile LeafWatcher watcher = LeafWatcher.NONE;
    private volatile List<String> webSocketUrlsOfOthers = List.of();
    private volatile boolean isStopped;

    /**
     * The leaf nodes of one server.
     *
     * @param loops serve the connections; the first one owns this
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
    }

    /** Takes over other certificates, for the connections from now on. */
    void use(@Nullable TlsSetup changed) {
        tls = changed;
    }

    /** Notifies {@code newWatcher}, and nobody else, of leaf nodes that come and go from now on. */
    public void watch(LeafWatcher newWatcher) {
        watcher = newWatcher;
    }

    /** The configuration or an account has changed: logins are checked again, and other servers are told of other mappings. */
    void refresh() {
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

    // ---- what connections ask ----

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

    LeafWatcher watcher() {
        return watcher;
    }

    /** Whether a server of {@code cluster} belongs to this one's cluster. */
    boolean isOwnCluster(String cluster) {
        return cluster.equals(settings.cluster().get());
    }

    /** What this server says of its cluster: its own name if it stands alone. */
    private String clusterOrServer() {
        return Objects.requireNonNullElse(
                settings.cluster().get(), settings.info().serverName());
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

    /** Where the decoder of {@code loop} shows the queue groups that a message is for. */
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

    /** A subject that only this server listens to: who hears of it from another one has found a loop. */
    String loopDetection(Account account) {
        return loopDetection.computeIfAbsent(account, each -> "$LDS." + randomText(LOOP_ID_LENGTH));
    }

    /** What this server says to those who connect. */
    PeerHandshake introduction() {
        return settings.info()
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

    /** What this server says of itself where it connects. */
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
     * Counts one more connection of {@code account}, which has to be established then.
     *
     * @param max how many all servers together may have; negative for no limit
     * @return whether there was room
     */
    boolean tryCount(Account account, int max) {
        return account.leafNodes().tryAdd(max, clock().nanoTime());
    }

    // ---- connections that come and go ----

    /** The connection of a leaf node that has connected by WebSocket; on its loop. */
    public PeerConnection accept(InetSocketAddress address, LoopContext loop) {
        return connection(address, loop, null, ConnectionType.LEAFNODE_WS);
    }

    private PeerConnection connection(
            InetSocketAddress address, LoopContext loop, @Nullable LeafRemote remote, ConnectionType type) {
        return new PeerConnection(
                host,
                "Leafnode",
                remote == null ? settings.limits() : remote.limits(settings.limits()),
                loop,
                address,
                made -> remote == null
                        ? new AcceptedLeafNode(made, this, type)
                        : new SolicitedLeafNode(made, this, remote));
    }

    /** A socket is open, to {@code remote} unless it is null; on its loop. */
    void opened(PeerSocket socket, @Nullable LeafRemote remote) {
        PeerConnection connection = connection(socket.address(), socket.loop(), remote, ConnectionType.LEAFNODE);
        if (remote == null) {
            socket.acceptWithInfo(connection, tls);
        } else {
            owner.run(remote::opened);
            socket.acceptWithInfo(connection, null); // the session begins TLS, before or after INFO
        }
    }

    /** Both servers know each other. An older connection of the same server has ended without a word, and goes. */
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

    /** The connections that have ended last, oldest first. Any thread. */
    public List<ClosedLeafNode> closed() {
        return List.copyOf(closed);
    }

    DialerFactory dialers() {
        return dialers;
    }

    // ---- changes from outside ----

    /** Connects to the servers that the configuration names, and tells those who connect of {@code addresses}. */
    void start(List<LeafRemote> configured, List<String> addresses) {
        urls = addresses;
        remotes = configured;
        owner.run(() -> configured.forEach(remote -> remote.dialer().start(0)));
        if (extension().isWanted()) {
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
     * Tells leaf nodes where the other servers of the cluster accept them. On the owner. A server that stops loses its routes, and keeps that
     * to itself: a leaf node that is just signing in needs those addresses next.
     */
    public void advertise(List<String> addresses) {
        if (!isStopped && !addresses.equals(urlsOfOthers)) {
            urlsOfOthers = addresses;
            forEachAccepted(AcceptedLeafNode::sendInfo);
        }
    }

    /** The same for leaf nodes that connect by WebSocket. On the owner. */
    public void advertiseWebSockets(List<String> addresses) {
        if (!isStopped && !addresses.equals(webSocketUrlsOfOthers)) {
            webSocketUrlsOfOthers = addresses;
            forEachAccepted(AcceptedLeafNode::sendInfo);
        }
    }

    /** Connects to nobody any more, and ends all connections. */
    void stop() {
        isStopped = true;
        owner.run(() -> remotes.forEach(remote -> remote.dialer().stop()));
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
