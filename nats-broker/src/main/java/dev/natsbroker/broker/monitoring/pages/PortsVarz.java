package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.config.AuthorizationOptions;
import dev.natsbroker.broker.config.ClusterOptions;
import dev.natsbroker.broker.config.GatewayOptions;
import dev.natsbroker.broker.config.LeafNodeOptions;
import dev.natsbroker.broker.config.LeafRemoteOptions;
import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.config.WebSocketOptions;
import dev.natsbroker.broker.config.WriteTimeoutPolicy;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.ReportedCluster;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.monitoring.TlsPort;
import dev.natsbroker.broker.text.UrlAuthority;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The ports beside that of the clients, as {@link Varz} shows them. One that the server lacks is an empty object. */
record PortsVarz(BrokerView view) {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(2);

    JsonObject cluster() {
        ServersView servers = view.servers();
        ClusterOptions options = view.options().cluster();
        InetSocketAddress address = servers == null ? null : servers.clusterAddress();
        String name = servers == null ? options.name() : servers.clusterName();
        if (name == null || address == null) {
            boolean hasGateway = view.options().gateway().enabled();
            return new JsonObject().withNonNull("name", hasGateway ? ReportedCluster.of(view) : name);
        }
        Duration deadline = options.writeDeadline();
        return new JsonObject()
                .withNonEmpty("name", name)
                .with("addr", options.host())
                .with("cluster_port", address.getPort())
                .with("auth_timeout", seconds(options.timeout()))
                .withNonEmpty("urls", addresses(options.routes()))
                .withNonEmpty("tls_timeout", tlsTimeout(options.tls()))
                .withNonEmpty("tls_required", options.tls() != null)
                .withNonEmpty("tls_verify", options.tls() != null)
                .withNonEmpty("pool_size", options.poolSize())
                .withNonEmpty("write_deadline", deadline == null ? 0 : deadline.toNanos())
                .withNonEmpty("write_timeout", text(options.writeTimeout()))
                .withNonEmpty("tls_cert_not_after", view.credentials().expiryOf(TlsPort.CLUSTER));
    }

    JsonObject gateway() {
        ServersView servers = view.servers();
        InetSocketAddress address = servers == null ? null : servers.gatewayAddress();
        if (servers == null || address == null) {
            return new JsonObject();
        }
        Map<String, List<String>> known = servers.gateways(false).addresses();
        GatewayOptions options = view.options().gateway();
        TlsOptions tls = options.tls();
        List<JsonObject> remotes = options.remotes().stream()
                .map(remote -> new JsonObject()
                        .with("name", remote.name())
                        .withNonEmpty("tls_timeout", tls == null ? 0 : tlsTimeout(tls))
                        .with("urls", known.getOrDefault(remote.name(), addresses(remote.urls()))))
                .toList();
        return new JsonObject()
                .withNonEmpty("name", options.name())
                .with("host", options.host())
                .with("port", address.getPort())
                .with("auth_timeout", seconds(options.timeout()))
                .with("tls_timeout", tlsTimeout(tls))
                .withNonEmpty("tls_required", tls != null)
                .withNonEmpty("tls_verify", tls != null)
                .withNonEmpty("advertise", options.advertise())
                .withNonEmpty("gateways", remotes)
                .withNonEmpty("reject_unknown", options.rejectsUnknown())
                .withNonEmpty("tls_cert_not_after", view.credentials().expiryOf(TlsPort.GATEWAY));
    }

    JsonObject leaf() {
        LeafNodeOptions options = view.options().leafNodes();
        ServersView servers = view.servers();
        JsonObject leaf = new JsonObject();
        if (servers == null || !options.enabled()) {
            return leaf;
        }
        InetSocketAddress address = servers.leafNodeAddress();
        TlsOptions tls = options.tls();
        if (address != null) {
            leaf.withNonEmpty("host", options.host())
                    .withNonEmpty("port", address.getPort())
                    .withNonEmpty("auth_timeout", seconds(options.authTimeout()))
                    .withNonEmpty("tls_timeout", tlsTimeout(tls));
        }
        List<JsonObject> remotes =
                options.remotes().stream().map(PortsVarz::remote).toList();
        return leaf.withNonEmpty("tls_required", tls != null)
                .withNonEmpty("tls_verify", tls != null && tls.verify())
                .withNonEmpty("remotes", remotes)
                .withNonEmpty("tls_ocsp_peer_verify", tls != null && tls.ocspPeer() != null)
                .withNonEmpty("tls_cert_not_after", view.credentials().expiryOf(TlsPort.LEAFNODE));
    }

    private static JsonObject remote(LeafRemoteOptions remote) {
        boolean isFree = remote.denyExports().isEmpty() && remote.denyImports().isEmpty();
        JsonObject denied = new JsonObject()
                .withNonEmpty("exports", remote.denyExports())
                .withNonEmpty("imports", remote.denyImports());
        return new JsonObject()
                .with("local_account", Objects.requireNonNullElse(remote.account(), "$G"))
                .withNonEmpty("tls_timeout", remote.tls() == null ? 0 : tlsTimeout(remote.tls()))
                .with("urls", addresses(remote.urls()))
                .withNonEmpty("deny", isFree ? null : denied);
    }

    JsonObject webSocket() {
        InetSocketAddress address = view.webSocketAddress();
        if (address == null) {
            return new JsonObject();
        }
        WebSocketOptions options = view.options().webSocket();
        AuthorizationOptions authorization = options.authorization();
        TlsOptions tls = options.tls();
        return new JsonObject()
                .with("host", options.host())
                .with("port", address.getPort())
                .withNonEmpty("advertise", options.advertise())
                .withNonEmpty("no_auth_user", authorization.noAuthUser())
                .withNonEmpty("jwt_cookie", options.cookies().jwt())
                .withNonEmpty("handshake_timeout", options.handshakeTimeout().toNanos())
                .withNonEmpty("auth_timeout", authorization.timeout() == null ? 0 : seconds(authorization.timeout()))
                .withNonEmpty("no_tls", options.noTls())
                .withNonEmpty("tls_map", tls != null && tls.verifyAndMap())
                .withNonEmpty("tls_pinned_certs", tls == null ? null : tls.pinnedCerts())
                .withNonEmpty("same_origin", options.sameOrigin())
                .withNonEmpty("allowed_origins", options.allowedOrigins())
                .withNonEmpty("compression", options.compression())
                .withNonEmpty("tls_ocsp_peer_verify", tls != null && tls.ocspPeer() != null)
                .withNonEmpty("tls_cert_not_after", view.credentials().expiryOf(TlsPort.WEBSOCKET));
    }

    private static List<String> addresses(List<ServerUrl> urls) {
        return urls.stream()
                .map(url -> UrlAuthority.join(url.host(), url.port()))
                .toList();
    }

    static double seconds(@Nullable Duration timeout) {
        return Objects.requireNonNullElse(timeout, DEFAULT_TIMEOUT).toNanos() / NANOS_PER_SECOND;
    }

    static double tlsTimeout(@Nullable TlsOptions tls) {
        return seconds(tls == null ? null : tls.timeout());
    }

    static String text(WriteTimeoutPolicy policy) {
        return policy == WriteTimeoutPolicy.DEFAULT ? "" : policy.text();
    }
}
