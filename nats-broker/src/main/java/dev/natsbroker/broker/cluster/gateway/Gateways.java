package dev.natsbroker.broker.cluster.gateway;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.cluster.DialerFactory;
import dev.natsbroker.broker.cluster.GatewayReplies;
import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerHost;
import dev.natsbroker.broker.cluster.PeerLimits;
import dev.natsbroker.broker.cluster.PeerLogin;
import dev.natsbroker.broker.cluster.PeerPort;
import dev.natsbroker.broker.cluster.PeerSocket;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.GatewayKeys;
import dev.natsbroker.broker.config.GatewayOptions;
import dev.natsbroker.broker.config.ServerLogin;
import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ProtocolError;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.transport.AcceptGuard;
import dev.natsbroker.broker.transport.BindFailedException;
import dev.natsbroker.broker.transport.PeerTls;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The gateway listener and its connections: one outbound connection to each remote cluster, and the inbound connections from their servers.
 *
 * <p>The set of clusters is owned by one event loop; everything else may be queried from any thread.
 */
public final class Gateways implements AutoCloseable {
    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The commands in the field {@code gateway_cmd} of INFO. */
    static final int GOSSIP = 1;

    static final int ALL_INTEREST_BEGINS = 2;
    static final int ALL_INTEREST_ENDS = 3;

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(2);

    private static final String KIND = "Gateway";

    private final PeerHost host;
    private final PeerPort port;

    /** The INFO fields that this server sends to all other servers. */
    private final PeerHandshake info;

    private final String ownName;
    private final LoopContext owner;
    private final DialerFactory dialers;
    private volatile Settings settings;
    private final GatewayEvents events;
    private final byte[] replyPrefix;
    private final Map<String, RemoteCluster> remotes = new ConcurrentSkipListMap<>();
    private final List<InboundGateway> inbound = new CopyOnWriteArrayList<>();
    private final Map<Account, RecentInterest> recent;
    private volatile boolean isStopped;

    /**
     * What a reload replaces.
     *
     * @param tls the TLS of all gateways, or null for plain text
     * @param ownTls by name, the TLS for dialing the clusters that have their own
     */
    private record Settings(
            GatewayOptions options,
            PeerLimits limits,
            @Nullable PeerTls tls,
            Map<String, PeerTls> ownTls) {
        @Nullable
        PeerTls tlsTo(RemoteCluster cluster) {
            return ownTls.getOrDefault(cluster.name(), tls);
        }

        /** The authentication of inbound connections. */
        PeerLogin login() {
            List<ServerUrl> known = options.remotes().stream()
                    .flatMap(remote -> remote.urls().stream())
                    .toList();
            return new PeerLogin(options.login(), options.tls(), known);
        }
    }

    /**
     * Binds the listener; connections are accepted and solicited once {@link #start} is called.
     *
     * @param self the INFO fields that this server sends to all other servers
     * @throws BindFailedException if the address cannot be listened on
     */
    public Gateways(BrokerOptions options, PeerHandshake self, PeerHost host, GatewayEvents events) {
        GatewayOptions gateway = options.gateway();
        this.host = host;
        this.recent = host.accounts().newTable();
        this.port = PeerPort.open(gateway.host(), gateway.port(), host.network(), AcceptGuard.ofServers(host.log()));
        this.info =
                self.with("host", gateway.host()).with("port", port.address().getPort());
        this.ownName = Objects.requireNonNull(gateway.name());
        this.owner = host.owner();
        this.dialers = new DialerFactory(host);
        this.settings = settingsOf(options, host);
        this.events = events;
        this.replyPrefix = GatewayReplies.prefix(ownName, info.serverId());
        addConfigured(gateway);
    }

    /** Before the routes start, whose gossip would add the same clusters. Each connection to a cluster carries all messages for it. */
    private void addConfigured(GatewayOptions gateway) {
        Map<String, List<ServerUrl>> urls = new LinkedHashMap<>();
        for (GatewayOptions.Remote remote : gateway.remotes()) {
            urls.computeIfAbsent(remote.name(), name -> new ArrayList<>()).addAll(remote.urls());
        }
        urls.remove(ownName);
        urls.forEach((name, servers) -> add(name, servers, true));
    }

    private static Settings settingsOf(BrokerOptions options, PeerHost host) {
        GatewayOptions gateway = options.gateway();
        Duration ping = Objects.requireNonNullElse(
                options.get(GatewayKeys.PING_INTERVAL), options.timing().pingInterval());
        Integer pingMax = options.get(GatewayKeys.PING_MAX);
        PeerLimits limits = PeerLimits.of(
                options,
                gateway.writeDeadline(),
                ping.compareTo(GatewayKeys.PING_INTERVAL_MAX) > 0 ? GatewayKeys.PING_INTERVAL_MAX : ping,
                Objects.requireNonNullElse(pingMax, options.timing().pingMax()),
                Objects.requireNonNullElse(gateway.timeout(), DEFAULT_TIMEOUT));
        TlsOptions common = gateway.tls();
        Map<String, PeerTls> ownTls = new TreeMap<>();
        for (GatewayOptions.Remote remote : gateway.remotes()) {
            TlsOptions own = remote.tls();
            if (own != null) {
                ownTls.put(remote.name(), new PeerTls(completed(own, common), host.clock(), host.log()));
            }
        }
        return new Settings(
                gateway, limits, common == null ? null : new PeerTls(common, host.clock(), host.log()), ownTls);
    }

    /** As in nats-server, the pinned certificates and the timeout of all gateways also apply to a cluster with its own block. */
    private static TlsOptions completed(TlsOptions own, @Nullable TlsOptions common) {
        if (common == null) {
            return own;
        }
        return own.toBuilder()
                .pinnedCerts(own.pinnedCerts().isEmpty() ? common.pinnedCerts() : own.pinnedCerts())
                .timeout(own.timeout().equals(TlsOptions.defaults().timeout()) ? common.timeout() : own.timeout())
                .build();
    }

    /** Loads the certificates, and returns the action that applies them to future connections. */
    public Runnable prepare(BrokerOptions options) {
        Settings changed = settingsOf(options, host);
        return () -> {
            Settings before = settings;
            settings = changed;
            host.closeUnpinned(KIND, before.options().tls(), changed.options().tls());
        };
    }

    /** The listen address. */
    public InetSocketAddress address() {
        return port.address();
    }

    // ---- queries of connections ----

    ServerLog log() {
        return host.log();
    }

    GatewayEvents events() {
        return events;
    }

    GatewayOptions options() {
        return settings.options();
    }

    /** The name of this server's cluster. */
    String name() {
        return ownName;
    }

    PeerLimits limits() {
        return settings.limits();
    }

    Accounts accounts() {
        return host.accounts();
    }

    /** The prefix for the reply subjects of this server's requests. */
    byte[] replyPrefix() {
        return replyPrefix;
    }

    RecentInterest recentInterest(Account account) {
        return recent.computeIfAbsent(account, each -> RecentInterest.of(each, host.clock()));
    }

    /** This server's INFO. */
    PeerHandshake introduction() {
        List<String> urls = events.gatewayUrls();
        return info.with("auth_required", options().login() != null)
                .with("tls_required", settings.tls() != null)
                .with("tls_verify", settings.tls() != null)
                .with("gateway", name())
                .with("gateway_urls", urls)
                .with("gateway_url", urls.isEmpty() ? "" : urls.get(0))
                .with("gateway_nrp", true)
                .with("gateway_iom", true);
    }

    /** This server's CONNECT for an outbound gateway connection. */
    PeerHandshake credentials(RemoteCluster cluster, @Nullable ServerLogin login) {
        return PeerHandshake.empty()
                .withAlways("echo", false)
                .withAlways("verbose", false)
                .withAlways("pedantic", false)
                .withLogin(login)
                .withAlways("tls_required", settings.tlsTo(cluster) != null)
                .with("name", info.serverId())
                .with("gateway", name());
    }

    /** An INFO with a gateway command for {@code account}. */
    PeerHandshake command(int command, Account account) {
        byte[] name = account.name().getBytes(StandardCharsets.UTF_8);
        return info.with("gateway", name())
                .with("gateway_cmd", command)
                .with("gateway_cmd_payload", Base64.getEncoder().encodeToString(name));
    }

    private PeerHandshake gossip(RemoteCluster cluster) {
        return info.with("gateway", cluster.name())
                .with("gateway_urls", cluster.addresses())
                .with("gateway_cmd", GOSSIP);
    }

    /** Checks a remote server's CONNECT. Calls {@code answer} with the reason for rejection or null, possibly on another thread. */
    void check(PeerHandshake connect, PeerConnection connection, Consumer<@Nullable String> answer) {
        PeerLogin.check(() -> settings.login(), connect, connection)
                .thenAccept(isAdmitted -> answer.accept(rejectionOf(connect, isAdmitted)));
    }

    private static @Nullable String rejectionOf(PeerHandshake connect, boolean isAuthenticated) {
        if (connect.text("gateway").isEmpty()) {
            return "attempted to connect to gateway port";
        }
        return isAuthenticated ? null : ProtocolError.AUTHORIZATION_VIOLATION.text();
    }

    /** Whether servers of the cluster {@code name} may connect. */
    boolean isWelcome(String name) {
        return !options().rejectsUnknown()
                || name.equals(name())
                || options().remotes().stream().anyMatch(remote -> remote.name().equals(name));
    }

    // ---- connection lifecycle ----

    /** Handles a new socket, on its loop: outbound to {@code cluster}, or inbound if that is null. */
    void opened(PeerSocket socket, @Nullable RemoteCluster cluster) {
        PeerConnection connection = new PeerConnection(
                host,
                KIND,
                settings.limits(),
                socket.loop(),
                socket.address(),
                made -> cluster == null ? new InboundGateway(made, this) : new OutboundGateway(made, this, cluster));
        if (cluster == null) {
            socket.accept(connection, settings.tls());
        } else {
            owner.run(cluster::opened);
            socket.connect(
                    connection,
                    settings.tlsTo(cluster),
                    cluster.expected(),
                    cluster.url().port());
        }
    }

    /** Handles an inbound connection from the cluster {@code name}: connects back to that cluster, and gossips all other clusters to it. */
    void joined(InboundGateway gateway, String name, List<String> urls) {
        inbound.add(gateway);
        heard(name, urls);
        for (RemoteCluster other : remotes.values()) {
            if (!other.name().equals(name)) {
                gateway.connection().send(gossip(other).line("INFO"));
            }
        }
        if (isStopped) {
            gateway.connection().requestClose(CloseReason.SERVER_SHUTDOWN);
        }
    }

    /** Registers the discovered cluster {@code name} with these servers. Any thread. */
    public void heard(String name, List<String> addresses) {
        List<String> urls = addresses.stream().filter(RemoteCluster::isAddress).toList();
        if (name.isEmpty() || name.equals(name()) || urls.isEmpty() || !isWelcome(name)) {
            return;
        }
        owner.run(() -> {
            RemoteCluster known = remotes.get(name);
            if (known != null) {
                known.hearOf(urls);
            } else if (!isStopped) {
                add(name, urls.stream().map(ServerUrl::parse).toList(), false)
                        .dialer()
                        .start(0);
                events.clusterFound(name, urls);
            }
        });
    }

    private RemoteCluster add(String name, List<ServerUrl> urls, boolean isConfigured) {
        RemoteCluster added = new RemoteCluster(this, dialers, name, urls, isConfigured);
        remotes.put(name, added);
        return added;
    }

    void gaveUp(RemoteCluster cluster) {
        remotes.remove(cluster.name(), cluster);
    }

    void ended(OutboundGateway gateway) {
        RemoteCluster cluster = gateway.cluster();
        if (cluster.connection() == gateway) {
            cluster.connection(null);
        }
        if (!isStopped) {
            owner.run(cluster::reconnect);
        }
    }

    void ended(InboundGateway gateway) {
        inbound.remove(gateway);
    }

    private List<OutboundGateway> outbound() {
        return remotes.values().stream()
                .map(RemoteCluster::connection)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Ranks the clusters by round-trip time, so that queue groups are served by the nearest cluster. */
    void ranksChanged() {
        List<OutboundGateway> all = new ArrayList<>(outbound());
        all.sort(Comparator.comparingLong(each -> each.connection().rttNanos()));
        for (int i = 0; i < all.size(); i++) {
            all.get(i).rank(i);
        }
    }

    // ---- external changes ----

    /** Handles a new account. Any thread. */
    public void accountAdded(Account account) {
        inbound.forEach(gateway -> gateway.connection().loop().run(() -> gateway.announce(account)));
        outbound().forEach(gateway -> gateway.connection().loop().run(() -> gateway.renew(account)));
    }

    /** Handles a removed account. Any thread. */
    public void accountRemoved(Account account) {
        inbound.forEach(gateway -> gateway.connection().loop().run(() -> gateway.withdraw(account)));
        outbound().forEach(gateway -> gateway.connection().loop().run(() -> gateway.removed(account)));
    }

    /** Sends the updated gateway URLs to the other clusters after a server joined or left this one, so that they can fail over. Any thread. */
    public void urlsChanged() {
        for (InboundGateway gateway : inbound) {
            gateway.connection().loop().run(gateway::introduceAgain);
        }
    }

    /** Completes after a {@linkplain PeerConnection#roundTrip round trip} on each connection that announces interest. Any thread. */
    public CompletableFuture<Void> roundTrip() {
        return CompletableFuture.allOf(inbound.stream()
                .map(gateway -> gateway.connection().roundTrip())
                .toArray(CompletableFuture[]::new));
    }

    /** The known remote clusters by name, with the addresses of their servers. Any thread. */
    public Map<String, List<String>> known() {
        Map<String, List<String>> known = new TreeMap<>();
        remotes.forEach((name, remote) -> known.put(name, remote.addresses()));
        return known;
    }

    /** The listener for requests from other clusters, whose replies must be routed back. */
    public GatewayReplies.Listener replies() {
        return this::expectReply;
    }

    private void expectReply(Account account, String shortName, byte[] mapped) {
        for (RemoteCluster remote : remotes.values()) {
            OutboundGateway connection = remote.connection();
            if (connection != null && remote.shortName().equals(shortName) && !account.isRemoved()) {
                connection.linkOf(account).expect(mapped);
            }
        }
    }

    /** Starts accepting gateway connections, and connects to the configured clusters. */
    public void start() {
        port.accept(socket -> opened(socket, null));
        owner.run(this::keepSweeping);
        owner.run(() -> remotes.values().stream()
                .filter(RemoteCluster::isConfigured)
                .forEach(remote -> remote.dialer().start(0)));
    }

    /** Otherwise an account without new subscriptions would keep its last ones. */
    private void keepSweeping() {
        if (!isStopped) {
            owner.timers().after(SWEEP_NANOS, this::keepSweeping);
            recent.values().forEach(RecentInterest::sweep);
        }
    }

    /** Stops dialing, and closes the port and all connections. */
    @Override
    public void close() {
        port.close();
        isStopped = true;
        owner.run(() -> remotes.values().forEach(remote -> {
            remote.dialer().stop();
            OutboundGateway connection = remote.connection();
            if (connection != null) {
                connection.connection().requestClose(CloseReason.SERVER_SHUTDOWN);
            }
        }));
        inbound.forEach(gateway -> gateway.connection().requestClose(CloseReason.SERVER_SHUTDOWN));
    }

    /** The connections, for monitoring. Any thread. */
    public GatewayFigures figures(boolean withSubscriptions) {
        Map<String, GatewayFigures.Outbound> outbound = new TreeMap<>();
        for (OutboundGateway gateway : outbound()) {
            RemoteCluster remote = gateway.cluster();
            PeerFigures figures = gateway.figures(withSubscriptions);
            if (figures != null) {
                outbound.put(remote.name(), new GatewayFigures.Outbound(remote.isConfigured(), figures));
            }
        }
        Map<String, List<PeerFigures>> accepted = new TreeMap<>();
        for (InboundGateway gateway : inbound) {
            PeerFigures figures = gateway.figures();
            if (figures != null) {
                accepted.computeIfAbsent(gateway.clusterName(), each -> new ArrayList<>())
                        .add(figures);
            }
        }
        return new GatewayFigures(outbound, accepted, known());
    }
}
