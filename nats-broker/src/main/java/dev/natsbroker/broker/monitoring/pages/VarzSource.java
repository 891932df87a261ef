package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.PeerTraffic;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.IdentityOptions;
import dev.natsbroker.broker.config.LimitOptions;
import dev.natsbroker.broker.config.MonitorOptions;
import dev.natsbroker.broker.config.TimingOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.config.WriteTimeoutPolicy;
import dev.natsbroker.broker.connection.Clients;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.CertificateExpiry;
import dev.natsbroker.broker.monitoring.LostConnections;
import dev.natsbroker.broker.monitoring.PartView;
import dev.natsbroker.broker.monitoring.ProcessStats;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.monitoring.Traffic;
import dev.natsbroker.broker.protocol.ServerInfo;
import dev.natsbroker.broker.runtime.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Collects {@link Varz} from a running broker. Thread-safe. */
public final class VarzSource {
    private static final int CLIENT_PROTOCOL = 1;
    private static final double NANOS_PER_SECOND = 1e9;
    private static final Duration DEFAULT_TLS_TIMEOUT = Duration.ofSeconds(2);

    private final BrokerView view;
    private final RequestCounts requests;
    private final ProcessStats process;
    private final CertificateExpiry certificate = new CertificateExpiry();
    private final CertificateExpiry clusterCertificate = new CertificateExpiry();
    private final CertificateExpiry gatewayCertificate = new CertificateExpiry();
    private final CertificateExpiry leafCertificate = new CertificateExpiry();
    private final CertificateExpiry webSocketCertificate = new CertificateExpiry();
    private final CertificateExpiry consoleCertificate = new CertificateExpiry();

    public VarzSource(BrokerView view, RequestCounts requests, ProcessStats process) {
        this.view = view;
        this.requests = requests;
        this.process = process;
    }

    public Varz read() {
        BrokerOptions options = view.options();
        Clients clients = view.clients();
        ServersView servers = view.servers();
        LostConnections slow = LostConnections.slow(view);
        LostConnections stale = LostConnections.stale(view);
        return new Varz(
                server(),
                limits(options),
                monitoring(options),
                messageLimits(options),
                Varz.Parts.of(
                        view.jetStream(),
                        ClusterVarz.of(view, clusterCertificate),
                        LinksVarz.gateway(view, gatewayCertificate),
                        LinksVarz.leaf(view, leafCertificate),
                        ofPart("mqtt"),
                        WebSocketVarz.of(view, webSocketCertificate)),
                writeOptions(options),
                time(),
                process(),
                new Varz.Connections(
                        clients.openCount(),
                        clients.accepted(),
                        servers == null ? 0 : servers.routes(false).size(),
                        remotes(servers),
                        servers == null ? 0 : servers.leafNodes(false).size()),
                traffic(),
                new Varz.Trouble(slow.total(), stale.total(), clients.stalledClients()),
                Traffic.subscriptions(view),
                requests.asMap(),
                configuration(options),
                slow,
                stale,
                Varz.DiskWaits.NONE,
                ProxyKey.Trusted.of(options.listen().trustedProxies()),
                certificate.of(options.tls()),
                consoleCertificate.of(options.console().tls()),
                view.productVersion());
    }

    private Object ofPart(String name) {
        PartView part = view.parts().get(name);
        return part == null ? Map.of() : part.varz();
    }

    /** The number of other servers in the cluster. */
    private static int remotes(@Nullable ServersView servers) {
        return servers == null
                ? 0
                : (int) servers.routes(false).stream()
                        .map(route -> route.connection().serverId())
                        .distinct()
                        .count();
    }

    private Varz.Server server() {
        ServerInfo info = view.clients().settings().info();
        TlsOptions tls = view.options().tls();
        return new Varz.Server(
                view.serverId(),
                view.serverName(),
                view.compatibleVersion(),
                CLIENT_PROTOCOL,
                info.runtime(),
                info.host(),
                info.port(),
                info.authRequired(),
                info.tlsRequired(),
                info.tlsVerify(),
                tls != null && tls.ocspPeer() != null,
                info.connectUrls(),
                view.webSocketAddress() == null
                        ? List.of()
                        : view.clients().webSocketSettings().info().connectUrls());
    }

    private static Varz.Limits limits(BrokerOptions options) {
        LimitOptions limits = options.limits();
        TimingOptions timing = options.timing();
        return new Varz.Limits(
                limits.maxConnections(),
                limits.maxSubscriptions(),
                timing.pingInterval().toNanos(),
                timing.pingMax());
    }

    private static Varz.Monitoring monitoring(BrokerOptions options) {
        MonitorOptions monitor = options.monitor();
        String basePath = monitor.basePath().equals("/") ? "" : monitor.basePath();
        return new Varz.Monitoring(options.monitorHost(), monitor.httpPort(), basePath, monitor.httpsPort());
    }

    private static Varz.MessageLimits messageLimits(BrokerOptions options) {
        LimitOptions limits = options.limits();
        return new Varz.MessageLimits(
                seconds(options.authTimeout()),
                limits.maxControlLineBytes(),
                limits.maxPayloadBytes(),
                limits.maxPendingBytes());
    }

    private static Varz.WriteOptions writeOptions(BrokerOptions options) {
        TlsOptions tls = options.tls();
        WriteTimeoutPolicy policy = options.timing().writeTimeout();
        return new Varz.WriteOptions(
                seconds(tls == null ? DEFAULT_TLS_TIMEOUT : tls.timeout()),
                options.timing().writeDeadline().toNanos(),
                policy == WriteTimeoutPolicy.DEFAULT ? "" : policy.text());
    }

    private static double seconds(Duration duration) {
        return duration.toNanos() / NANOS_PER_SECOND;
    }

    private Varz.Time time() {
        Instant now = view.now();
        long nanos = Duration.between(view.startedAt(), now).toNanos();
        return new Varz.Time(view.startedAt(), now, Durations.uptime(nanos));
    }

    private Varz.Process process() {
        int processors = Runtime.getRuntime().availableProcessors();
        return new Varz.Process(process.residentBytes(), processors, processors, process.cpuPercent());
    }

    private Varz.Traffic traffic() {
        ServersView servers = view.servers();
        return Varz.Traffic.of(Traffic.of(view), servers == null ? PeerTraffic.NONE : servers.traffic());
    }

    private Varz.Configuration configuration(BrokerOptions options) {
        IdentityOptions identity = options.identity();
        Account system = view.accounts().systemAccount();
        List<String> operators = options.authorization().operator().operators();
        return new Varz.Configuration(
                view.optionsLoadedAt(),
                Objects.requireNonNullElse(options.process().configDigest(), ""),
                identity.tags(),
                identity.metadata(),
                identity.featureFlagsInForce(),
                operators,
                operators.stream()
                        .map(token -> AccountClaims.of(token).claims())
                        .toList(),
                system == null ? null : system.name());
    }
}
