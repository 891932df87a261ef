package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.account.InterestKey;
import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerHost;
import dev.natsbroker.broker.cluster.PeerLimits;
import dev.natsbroker.broker.cluster.PeerLogin;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ClusterOptions;
import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.ServerLogin;
import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.text.UrlAuthority;
import dev.natsbroker.broker.transport.ExpectedServer;
import dev.natsbroker.broker.transport.PeerTls;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The settings of this server's routes. Immutable.
 *
 * @param options the configuration
 * @param info this server's INFO, without the cluster name and the permissions
 * @param systemAccount the system account; null if there is none
 * @param hasJetStream whether this server stores streams
 * @param limits the timeouts and limits of a route
 * @param tls the TLS of all routes, or null for plain text
 * @param imports the subjects that this server imports
 * @param exports the subjects that this server exports
 */
record RouteSettings(
        ClusterOptions options,
        PeerHandshake info,
        @Nullable String systemAccount,
        boolean hasJetStream,

        PeerLimits limits,
        @Nullable PeerTls tls,
        Permissions imports,
        Permissions exports) {
    /** About an hour with backoff. After that, two servers that know each other only by gossip stay apart even if the network recovers. */
    private static final int DEFAULT_RETRIES = 120;

    private static final Duration PING_INTERVAL_MAX = Duration.ofSeconds(30);
    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(2);

    /** Without authentication, this timeout only frees the sockets of silent peers. It must not close the route of a server that is busy starting. */
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(10);

    /** Loads the certificates. {@code self} has the INFO fields that this server sends to all other servers. */
    static RouteSettings of(BrokerOptions options, PeerHandshake self, InetSocketAddress address, PeerHost host) {
        ClusterOptions cluster = options.cluster();
        return new RouteSettings(
                cluster,
                introduction(self, options, address),
                options.effectiveSystemAccount(),
                options.jetStream().enabled(),
                limitsOf(options),
                cluster.tls() == null ? null : new PeerTls(cluster.tls(), host.clock(), host.log()),
                permissions(cluster.importSubjects()),
                permissions(cluster.exportSubjects()));
    }

    private static PeerHandshake introduction(PeerHandshake self, BrokerOptions options, InetSocketAddress address) {
        ClusterOptions cluster = options.cluster();
        String advertised = cluster.advertise();
        return self.with("port", address.getPort())
                .with("host", cluster.host())
                .with(
                        "ip",
                        advertised == null
                                ? ""
                                : "nats-route://" + UrlAuthority.withDefaultPort(advertised, address.getPort()) + "/")
                .with("auth_required", cluster.login() != null)
                .with("tls_required", cluster.tls() != null)
                .with("tls_verify", cluster.tls() != null)
                .with(RouteChecks.JETSTREAM_FIELD, options.jetStream().enabled())
                .with(RouteChecks.REPLICA_FIELD, options.hasJetStreamCluster() ? self.serverName() : "")
                .with(RouteChecks.IMPORT_GROUP_FIELD, true)
                .with(RouteChecks.MARKS_ISOLATION_FIELD, true)
                .with("ln", true)
                .with("lnoc", true)
                .with("lnocu", true)
                .with("route_pool_size", Math.max(0, cluster.poolSize()));
    }

    private static PeerLimits limitsOf(BrokerOptions options) {
        ClusterOptions cluster = options.cluster();
        Duration ping = Objects.requireNonNullElse(
                cluster.pingInterval(), options.timing().pingInterval());
        PeerLimits limits = PeerLimits.of(
                options,
                cluster.writeDeadline(),
                ping.compareTo(PING_INTERVAL_MAX) > 0 ? PING_INTERVAL_MAX : ping,
                cluster.pingMax() > 0 ? cluster.pingMax() : options.timing().pingMax(),
                Objects.requireNonNullElse(
                        cluster.timeout(), cluster.login() == null ? SILENCE_TIMEOUT : LOGIN_TIMEOUT));
        // No PING is sent during the handshake, but a silent peer gets no more time than it would afterward.
        long staleNanos = limits.pingNanos() * (Math.min(limits.pingMax(), Short.MAX_VALUE) + 1);
        return limits.withHandshakeNanos(Math.min(limits.handshakeNanos(), staleNanos));
    }

    /** The configured routes. */
    List<RouteRequest> requests() {
        return options.routes().stream().map(this::request).distinct().toList();
    }

    private RouteRequest request(ServerUrl url) {
        ServerLogin login = url.login() == null ? options.login() : url.login();
        return new RouteRequest(url.host(), null, url.port(), login, true, RouteSlot.FIRST, Gossip.DEFAULT);
    }

    /** The rules for subscriptions on the other side of a route. */
    static Permissions permissions(SubjectRules rules) {
        return Permissions.of(new PermissionOptions(SubjectRules.allowAll(), rules, null));
    }

    /** Returns {@code own}, an INFO of this server, with the permissions of these settings. */
    PeerHandshake withPermissions(PeerHandshake own) {
        return own.with("import", options.importSubjects()).with("export", options.exportSubjects());
    }

    boolean imports(InterestKey key) {
        return imports.maySubscribe(key.subject(), key.queue());
    }

    boolean exports(InterestKey key) {
        return exports.maySubscribe(key.subject(), key.queue());
    }

    boolean changesPermissionsOf(RouteSettings before) {
        return !options.importSubjects().equals(before.options.importSubjects())
                || !options.exportSubjects().equals(before.options.exportSubjects());
    }

    /** This server's CONNECT for {@code request}, without the cluster name. */
    PeerHandshake credentials(RouteRequest request) {
        return PeerHandshake.empty()
                .withAlways("echo", true)
                .withAlways("verbose", false)
                .withAlways("pedantic", false)
                .withLogin(loginFor(request))
                .withAlways("tls_required", options.tls() != null)
                .withAlways("headers", true)
                .with("name", info.serverId())
                .with("ln", true)
                .with("lnoc", true);
    }

    /**
     * A request can outlive a reload, so its own credentials count only while they are still configured: for its address, or for any
     * address if a reload has replaced its host name.
     */
    private @Nullable ServerLogin loginFor(RouteRequest request) {
        List<RouteRequest> all = requests();
        List<RouteRequest> toAddress = all.stream().filter(request::isTo).toList();
        List<RouteRequest> candidates = toAddress.isEmpty() ? all : toAddress;
        if (candidates.stream().anyMatch(each -> Objects.equals(each.login(), request.login()))) {
            return request.login();
        }
        return toAddress.isEmpty() ? options.login() : toAddress.get(0).login();
    }

    /** Whether the subject of {@code message} is denied for export. */
    boolean withholds(Message message) {
        return exports.hasSubscribeDeny()
                && !exports.mayReceive(message.subjectBuffer(), message.subjectOffset(), message.subjectLength(), null);
    }

    /** The authentication of inbound routes. */
    PeerLogin login() {
        return new PeerLogin(options.login(), options.tls(), options.routes());
    }

    /** What the certificate of the server at {@code host} must contain. */
    ExpectedServer expectedAt(String host) {
        return ExpectedServer.at(host, options.routes());
    }

    /** The number of pooled routes. */
    int poolSize() {
        return Math.max(1, options.poolSize());
    }

    /** The number of attempts to reach a discovered server that does not respond. */
    int implicitAttempts() {
        return 1 + (options.connectRetries() > 0 ? options.connectRetries() : DEFAULT_RETRIES);
    }

    boolean isPooled() {
        return options.poolSize() > 0;
    }

    /** The accounts with dedicated routes; always includes the system account, unless pooling is disabled. */
    List<String> pinnedAccounts() {
        List<String> pinned = new ArrayList<>(options.accounts());
        if (isPooled() && systemAccount != null && !pinned.contains(systemAccount)) {
            pinned.add(systemAccount);
        }
        return pinned;
    }
}
