package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerHost;
import dev.natsbroker.broker.cluster.PeerLimits;
import dev.natsbroker.broker.cluster.PeerPort;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ClusterOptions;
import dev.natsbroker.broker.config.ServerLogin;
import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.config.TimingOptions;
import dev.natsbroker.broker.link.LinkLimits;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.transport.BindFailedException;
import dev.natsbroker.broker.transport.Network;
import dev.natsbroker.broker.transport.PeerTls;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The route listener and the routes to the other servers of the cluster. */
public final class RouteService implements AutoCloseable {
    private static final String NAME_CHARACTERS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    private static final int NAME_LENGTH = 22;
    private static final Duration PING_INTERVAL_MAX = Duration.ofSeconds(30);
    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(2);

    /** Without authentication, this timeout only frees the sockets of silent peers. It must not close the route of a server that is busy starting. */
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(10);

    private final PeerPort port;
    private final PeerHandshake self;
    private final PeerHost host;
    private final Routes routes;
    private final List<RouteRequest> configured;

    private RouteService(
            PeerPort port, PeerHandshake self, PeerHost host, Routes routes, List<RouteRequest> configured) {
        this.port = port;
        this.self = self;
        this.host = host;
        this.routes = routes;
        this.configured = configured;
    }

    /**
     * Binds the listener; routes are accepted and solicited once {@link #start} is called.
     *
     * @param self the INFO fields that this server sends to all other servers
     * @throws BindFailedException if the address cannot be listened on
     */
    public static RouteService open(
            BrokerOptions options,
            PeerHandshake self,
            Accounts accounts,
            Network network,
            PeerHost host,
            RouteEvents events) {
        ClusterOptions cluster = options.cluster();
        List<LoopContext> contexts = network.contexts();
        PeerPort port = PeerPort.open(cluster.host(), cluster.port(), network);
        RouteSettings settings = settings(options, self, port.address(), host);
        // In a super-cluster, the cluster name defaults to the gateway name by which other clusters know it.
        String configured = cluster.name() == null ? options.gateway().name() : cluster.name();
        ClusterName name = configured == null
                ? new ClusterName(randomName(host.random()), true)
                : new ClusterName(configured, false);
        Routes routes = new Routes(host, accounts, contexts, network, settings, name, events);
        return new RouteService(port, self, host, routes, requests(cluster));
    }

    private static RouteSettings settings(
            BrokerOptions options, PeerHandshake self, InetSocketAddress address, PeerHost host) {
        ClusterOptions cluster = options.cluster();
        return new RouteSettings(
                cluster,
                introduction(self, options, address),
                options.effectiveSystemAccount(),
                options.jetStream().enabled(),
                options.limits().maxControlLineBytes(),
                limits(options),
                cluster.tls() == null ? null : new PeerTls(cluster.tls(), host.clock(), host.log()),
                RouteSettings.permissions(cluster.importSubjects()),
                RouteSettings.permissions(cluster.exportSubjects()));
    }

    /**
     * Loads the reloadable settings: the configured routes, credentials, permissions, certificates, compression and pinned accounts.
     *
     * @return the action that applies them
     */
    public Runnable prepare(BrokerOptions options) {
        RouteSettings changed = settings(options, self, port.address(), host);
        return () -> routes.apply(changed, requests(options.cluster()));
    }

    private static List<RouteRequest> requests(ClusterOptions cluster) {
        return cluster.routes().stream()
                .map(url -> request(url, cluster.login()))
                .distinct()
                .toList();
    }

    private static PeerHandshake introduction(PeerHandshake self, BrokerOptions options, InetSocketAddress address) {
        ClusterOptions cluster = options.cluster();
        return self.with("port", address.getPort())
                .with("host", cluster.host())
                .with("ip", cluster.advertise() == null ? "" : "nats-route://" + cluster.advertise() + "/")
                .with("auth_required", cluster.login() != null)
                .with("tls_required", cluster.tls() != null)
                .with("tls_verify", cluster.tls() != null)
                .with("import", cluster.importSubjects())
                .with("export", cluster.exportSubjects())
                .with(RouteChecks.JETSTREAM_FIELD, options.jetStream().enabled())
                .with(RouteChecks.REPLICA_FIELD, options.hasJetStreamCluster() ? self.serverName() : "")
                .with(RouteChecks.IMPORT_GROUP_FIELD, true)
                .with("lnoc", true)
                .with("lnocu", true)
                .with("route_pool_size", Math.max(0, cluster.poolSize()));
    }

    private static PeerLimits limits(BrokerOptions options) {
        ClusterOptions cluster = options.cluster();
        TimingOptions timing = options.timing();
        Duration ping = Objects.requireNonNullElse(cluster.pingInterval(), timing.pingInterval());
        Duration deadline = Objects.requireNonNullElse(cluster.writeDeadline(), timing.writeDeadline());
        Duration handshake = Objects.requireNonNullElse(
                cluster.timeout(), cluster.login() == null ? SILENCE_TIMEOUT : LOGIN_TIMEOUT);
        long pingNanos = (ping.compareTo(PING_INTERVAL_MAX) > 0 ? PING_INTERVAL_MAX : ping).toNanos();
        int pingMax = cluster.pingMax() > 0 ? cluster.pingMax() : timing.pingMax();
        // No PING is sent during the handshake, but a silent peer gets no more time than it would afterward.
        long staleNanos = pingNanos * (Math.min(pingMax, Short.MAX_VALUE) + 1);
        return new PeerLimits(
                new LinkLimits(options.limits().maxPendingBytes(), deadline.toNanos(), true, true),
                pingNanos,
                pingMax,
                Math.min(handshake.toNanos(), staleNanos));
    }

    private static RouteRequest request(ServerUrl url, @Nullable ServerLogin own) {
        ServerLogin login = url.login() == null ? own : url.login();
        return new RouteRequest(url.host(), null, url.port(), login, true, RouteSlot.FIRST, Gossip.DEFAULT);
    }

    private static String randomName(RandomGenerator random) {
        StringBuilder name = new StringBuilder(NAME_LENGTH);
        for (int i = 0; i < NAME_LENGTH; i++) {
            name.append(NAME_CHARACTERS.charAt(random.nextInt(NAME_CHARACTERS.length())));
        }
        return name.toString();
    }

    /** Starts accepting routes, and connects to the configured servers. */
    public void start() {
        port.accept(socket -> routes.opened(socket, null));
        routes.start(configured);
    }

    /** The routes. */
    public Routes routes() {
        return routes;
    }

    /** The names of the connected servers, or of those among them that can hold replicas. */
    public Set<String> servers(boolean withReplicas) {
        return Set.copyOf(routes.said(withReplicas ? RouteChecks.REPLICA_FIELD : "server_name"));
    }

    /** The listen address. */
    public InetSocketAddress address() {
        return port.address();
    }

    /** Closes the port and all connections. */
    @Override
    public void close() {
        port.close();
        routes.stop();
    }
}
