package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.PeerTraffic;
import dev.natsbroker.broker.cluster.route.RouteFigures;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.IdentityOptions;
import dev.natsbroker.broker.config.LimitKeys;
import dev.natsbroker.broker.config.LimitOptions;
import dev.natsbroker.broker.config.MonitorOptions;
import dev.natsbroker.broker.config.OperatorKeys;
import dev.natsbroker.broker.config.SigningAlgorithms;
import dev.natsbroker.broker.config.TimingOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.LostConnections;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.PartView;
import dev.natsbroker.broker.monitoring.ProcessStats;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.monitoring.TlsPort;
import dev.natsbroker.broker.monitoring.Traffic;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamVarz;
import dev.natsbroker.broker.protocol.ServerInfo;
import dev.natsbroker.broker.runtime.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The page {@code /varz}: the server as a whole. A timeout is in seconds, any other duration in nanoseconds. Thread-safe. */
final class Varz {
    private static final int CLIENT_PROTOCOL = 1;

    /** nats-server's waits for its disk I/O semaphore. Here each lane writes independently and never waits for one. */
    private record DiskWaits(long waiters, long waits, long waitTime, long maxWaitTime) {}

    private final BrokerView view;
    private final Map<String, Long> requests;
    private final ProcessStats process = ProcessStats.ofThisProcess();

    /** @param requests the live numbers of requests over HTTP, by path */
    Varz(BrokerView view, Map<String, Long> requests) {
        this.view = view;
        this.requests = requests;
    }

    Page read(Query query) {
        BrokerOptions options = view.options();
        LostConnections slow = LostConnections.slow(view);
        LostConnections stale = LostConnections.stale(view);
        List<JsonObject> proxies = options.listen().trustedProxies().stream()
                .map(ConnectionMembers::proxy)
                .toList();
        return Page.json(identity(options.tls())
                .inline(limits(options))
                .inline(features(options))
                .inline(load())
                .inline(connections())
                .with("slow_consumers", slow.total())
                .with("stale_connections", stale.total())
                .with("stalled_clients", view.clients().stalledClients())
                .with("subscriptions", Traffic.subscriptions(view))
                .with("http_req_stats", requests)
                .inline(configuration(options))
                .with("slow_consumer_stats", slow)
                .with("stale_connection_stats", stale)
                .with("disk_io_wait_stats", new DiskWaits(0, 0, 0, 0))
                .withNonEmpty("proxies", proxies.isEmpty() ? null : Map.of("trusted", proxies))
                .withNonEmpty("tls_cert_not_after", view.credentials().expiryOf(TlsPort.CLIENT))
                .withNonEmpty("console_tls_cert_not_after", view.credentials().expiryOf(TlsPort.CONSOLE))
                // The rest is not in nats-server.
                .with("vitals", new VitalsVarz(view).read())
                .with("product", view.productVersion()));
    }

    private JsonObject identity(@Nullable TlsOptions tls) {
        ServerInfo info = view.clients().settings().info();
        ServerInfo overWebSocket = view.clients().webSocketSettings().info();
        return new JsonObject()
                .with("server_id", view.serverId())
                .with("server_name", view.serverName())
                .with("version", view.compatibleVersion())
                .with("proto", CLIENT_PROTOCOL)
                .with("go", info.runtime())
                .with("host", info.host())
                .with("port", info.port())
                .withNonEmpty("auth_required", info.authRequired())
                .withNonEmpty("tls_required", info.tlsRequired())
                .withNonEmpty("tls_verify", info.tlsVerify())
                .withNonEmpty("tls_ocsp_peer_verify", tls != null && tls.ocspPeer() != null)
                .withNonEmpty("connect_urls", info.connectUrls())
                .withNonEmpty("ws_connect_urls", view.webSocketAddress() == null ? null : overWebSocket.connectUrls());
    }

    private static JsonObject limits(BrokerOptions options) {
        LimitOptions limits = options.limits();
        MonitorOptions monitor = options.monitor();
        return new JsonObject()
                .with("max_connections", limits.maxConnections())
                .withNonEmpty("max_subscriptions", limits.maxSubscriptions())
                .with("ping_interval", options.timing().pingInterval().toNanos())
                .with("ping_max", options.timing().pingMax())
                .with("http_host", options.monitorHost())
                .with("http_port", monitor.httpPort())
                .with("http_base_path", monitor.basePath().equals("/") ? "" : monitor.basePath())
                .with("https_port", monitor.httpsPort())
                .with("auth_timeout", PortsVarz.seconds(options.authTimeout()))
                .with("max_control_line", limits.maxControlLineBytes())
                .with("max_connect_line", LimitKeys.maxConnectLine(options))
                .with("max_payload", limits.maxPayloadBytes())
                .with("max_pending", limits.maxPendingBytes());
    }

    /** What the server lacks is an empty object. */
    private JsonObject features(BrokerOptions options) {
        PortsVarz ports = new PortsVarz(view);
        PartView mqtt = view.parts().get("mqtt");
        JetStreamView jetStream = view.jetStream();
        TimingOptions timing = options.timing();
        return new JsonObject()
                .with("cluster", ports.cluster())
                .with("gateway", ports.gateway())
                .with("leaf", ports.leaf())
                .with("mqtt", mqtt == null ? Map.of() : mqtt.varz())
                .with("websocket", ports.webSocket())
                .with(
                        "jetstream",
                        jetStream == null
                                ? Map.of()
                                : JetStreamVarz.of(jetStream).forVarz())
                .with("tls_timeout", PortsVarz.tlsTimeout(options.tls()))
                .with("write_deadline", timing.writeDeadline().toNanos())
                .withNonEmpty("write_timeout", PortsVarz.text(timing.writeTimeout()));
    }

    private JsonObject load() {
        Instant start = view.startedAt();
        Instant now = view.now();
        int processors = Runtime.getRuntime().availableProcessors();
        return new JsonObject()
                .with("start", start)
                .with("now", now)
                .with("uptime", Durations.uptime(Duration.between(start, now).toNanos()))
                .with("mem", process.residentBytes())
                .with("cores", processors)
                .with("gomaxprocs", processors)
                .with("cpu", process.cpuPercent());
    }

    private JsonObject connections() {
        ServersView servers = view.servers();
        List<RouteFigures> routes = servers == null ? List.of() : servers.routes(false);
        long remotes = routes.stream()
                .map(route -> route.connection().serverId())
                .distinct()
                .count();
        Traffic all = Traffic.of(view);
        PeerTraffic peers = servers == null ? PeerTraffic.NONE : servers.traffic();
        return new JsonObject()
                .with("connections", view.clients().openCount())
                .with("total_connections", view.clients().accepted())
                .with("routes", routes.size())
                .with("remotes", remotes)
                .with(
                        "leafnodes",
                        servers == null ? 0 : servers.leafNodes(false).size())
                .with("in_msgs", all.inMessages())
                .with("in_bytes", all.inBytes())
                .with("in_client_msgs", all.inMessages() - peers.inMessages())
                .with("in_client_bytes", all.inBytes() - peers.inBytes())
                .with("out_msgs", all.outMessages())
                .with("out_bytes", all.outBytes())
                .with("out_client_msgs", all.outMessages() - peers.outMessages())
                .with("out_client_bytes", all.outBytes() - peers.outBytes());
    }

    private JsonObject configuration(BrokerOptions options) {
        IdentityOptions identity = options.identity();
        Account system = view.accounts().systemAccount();
        List<String> operators = options.authorization().operator().operators();
        List<?> claims = operators.stream()
                .map(token -> AccountClaims.of(token).claims())
                .toList();
        return new JsonObject()
                .with("config_load_time", view.optionsLoadedAt())
                .with(
                        "config_digest",
                        Objects.requireNonNullElse(options.process().configDigest(), ""))
                .withNonEmpty("tags", identity.tags())
                .withNonEmpty("metadata", identity.metadata())
                .with("feature_flags", identity.featureFlagsInForce())
                .withNonEmpty("trusted_operators_jwt", operators)
                .withNonEmpty("trusted_operators_claim", claims)
                .withNonEmpty(
                        "allowed_algorithms", SigningAlgorithms.allowedBy(options.get(OperatorKeys.ALLOWED_ALGORITHMS)))
                .with("key_algorithms", List.of(SigningAlgorithms.ED25519))
                .withNonEmpty("system_account", system == null ? null : system.name());
    }
}
