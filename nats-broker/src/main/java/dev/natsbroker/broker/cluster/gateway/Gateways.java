package dev.natsbroker.broker.cluster.gateway;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.cluster.DialerFactory;
import dev.natsbroker.broker.cluster.GatewayReplies;
import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerHost;
import dev.natsbroker.broker.cluster.PeerSocket;
import dev.natsbroker.broker.config.GatewayOptions;
import dev.natsbroker.broker.config.ServerLogin;
import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.message.QueueNames;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ProtocolError;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.transport.Network;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Maintains this server's gateway connections: one outbound connection to each remote cluster, and the inbound connections from their servers.
 *
 * <p>The set of clusters is owned by one event loop; everything else may be queried from any thread.
 */
public final class Gateways {
    /** The commands in the field {@code gateway_cmd} of INFO. */
    static final int GOSSIP = 1;

    static final int ALL_INTEREST_BEGINS = 2;
    static final int ALL_INTEREST_ENDS = 3;

    /** The limit for control lines between servers, as a multiple of the limit for clients. */
    private static final int LINE_FACTOR = 16;

    private static final String KIND = "Gateway";

    private final PeerHost host;
    private final Accounts accounts;
    private final LoopContext owner;
    private final DialerFactory dialers;
    private volatile GatewaySettings settings;
    private final GatewayEvents events;
    private final byte[] replyPrefix;
    private final Map<String, RemoteCluster> remotes = new ConcurrentSkipListMap<>();
    private final List<InboundGateway> inbound = new CopyOnWriteArrayList<>();
    private final Map<Account, RecentInterest> recent = new ConcurrentHashMap<>();
    private volatile boolean isStopped;

    /**
     * The gateways of one server.
     *
     * @param loops serve the connections; the first loop owns this object
     */
    Gateways(
            PeerHost host,
            Accounts accounts,
            List<LoopContext> loops,
            Network network,
            GatewaySettings settings,
            GatewayEvents events) {
        this.host = host;
        this.accounts = accounts;
        this.owner = loops.get(0);
        this.dialers = new DialerFactory(loops, network, host.random());
        this.settings = settings;
        this.events = events;
        this.replyPrefix =
                GatewayReplies.prefix(settings.name(), settings.info().serverId());
    }

    /** Applies new settings to future connections. */
    void apply(GatewaySettings changed) {
        GatewaySettings before = settings;
        settings = changed;
        host.closeUnpinned(KIND, before.options().tls(), changed.options().tls());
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
        return settings.name();
    }

    int maxControlLine() {
        return settings.maxControlLine() * LINE_FACTOR;
    }

    int maxPayload() {
        return settings.limits().maxPayload();
    }

    Collection<Account> accounts() {
        return accounts.all();
    }

    @Nullable
    Account account(String name) {
        return accounts.find(name);
    }

    /** The queue names of the current message in the decoder of {@code loop}. */
    QueueNames queuesOf(LoopContext loop) {
        return host.decoderOf(loop).queues();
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
        return settings.info()
                .with("auth_required", options().login() != null)
                .with("tls_required", settings.tls() != null)
                .with("tls_verify", settings.tls() != null)
                .with("gateway", name())
                .with("gateway_urls", urls)
                .with("gateway_url", urls.isEmpty() ? "" : urls.get(0))
                .with("gateway_nrp", true)
                .with("gateway_iom", true);
    }

    /** This server's CONNECT for an outbound gateway connection. */
    PeerHandshake credentials(@Nullable ServerLogin login) {
        return PeerHandshake.empty()
                .withAlways("echo", false)
                .withAlways("verbose", false)
                .withAlways("pedantic", false)
                .with("user", login == null ? "" : login.user())
                .with("pass", login == null || login.password() == null ? "" : login.password())
                .withAlways("tls_required", settings.tls() != null)
                .with("name", settings.info().serverId())
                .with("gateway", name());
    }

    /** An INFO with a gateway command for {@code account}. */
    PeerHandshake command(int command, Account account) {
        byte[] name = account.name().getBytes(StandardCharsets.UTF_8);
        return settings.info()
                .with("gateway", name())
                .with("gateway_cmd", command)
                .with("gateway_cmd_payload", Base64.getEncoder().encodeToString(name));
    }

    private PeerHandshake gossip(RemoteCluster cluster) {
        return settings.info()
                .with("gateway", cluster.name())
                .with("gateway_urls", cluster.addresses())
                .with("gateway_cmd", GOSSIP);
    }

    /** Checks a remote server's CONNECT. Calls {@code answer} with the reason for rejection or null, possibly on another thread. */
    void check(PeerHandshake connect, @Nullable TlsInfo tls, Consumer<@Nullable String> answer) {
        if (settings.login().isSlow()) {
            host.slowLogins().execute(() -> answer.accept(rejectionOf(connect, tls)));
        } else {
            answer.accept(rejectionOf(connect, tls));
        }
    }

    private @Nullable String rejectionOf(PeerHandshake connect, @Nullable TlsInfo tls) {
        if (connect.text("gateway").isEmpty()) {
            return "attempted to connect to gateway port";
        }
        return settings.login().admits(connect, tls) ? null : ProtocolError.AUTHORIZATION_VIOLATION.text();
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
                    settings.tls(),
                    cluster.url().host(),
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

    /** Ranks the clusters by round-trip time, so that queue groups are served by the nearest cluster. */
    void ranksChanged() {
        List<OutboundGateway> all = new ArrayList<>();
        for (RemoteCluster remote : remotes.values()) {
            OutboundGateway connection = remote.connection();
            if (connection != null) {
                all.add(connection);
            }
        }
        all.sort(Comparator.comparingLong(each -> each.connection().rttNanos()));
        for (int i = 0; i < all.size(); i++) {
            all.get(i).rank(i);
        }
    }

    // ---- external changes ----

    /** Handles a new account. Any thread. */
    public void accountAdded(Account account) {
        inbound.forEach(gateway -> gateway.connection().loop().run(() -> gateway.announce(account)));
        remotes.values().stream()
                .map(RemoteCluster::connection)
                .filter(Objects::nonNull)
                .forEach(gateway -> gateway.connection().loop().run(() -> gateway.renew(account)));
    }

    /** Sends the updated gateway URLs to the other clusters after a server joined or left this one, so that they can fail over. Any thread. */
    public void urlsChanged() {
        for (InboundGateway gateway : inbound) {
            gateway.connection().loop().run(gateway::introduceAgain);
        }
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
            if (connection != null && remote.shortName().equals(shortName)) {
                connection.linkOf(account).expect(mapped);
            }
        }
    }

    /** Connects to the configured clusters. */
    void start() {
        owner.run(() -> options().remotes().forEach(remote -> {
            if (!remote.name().equals(name())) {
                add(remote.name(), remote.urls(), true).dialer().start(0);
            }
        }));
    }

    /** Stops dialing, and closes all connections. */
    void stop() {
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
        for (RemoteCluster remote : remotes.values()) {
            OutboundGateway connection = remote.connection();
            PeerFigures figures = connection == null ? null : connection.figures(withSubscriptions);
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
