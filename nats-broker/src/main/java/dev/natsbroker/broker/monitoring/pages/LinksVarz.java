package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.config.GatewayOptions;
import dev.natsbroker.broker.config.LeafNodeOptions;
import dev.natsbroker.broker.config.LeafRemoteOptions;
import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.CertificateExpiry;
import dev.natsbroker.broker.monitoring.ServersView;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The ports for other clusters and for leaf nodes as {@code /varz} shows them. */
final class LinksVarz {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(2);

    private LinksVarz() {}

    /**
     * The super-cluster.
     *
     * @param authTimeout in seconds
     * @param tlsTimeout in seconds
     */
    private record Gateway(
            @OmitEmpty @Nullable String name,
            String host,
            int port,
            double authTimeout,
            double tlsTimeout,
            @OmitEmpty boolean tlsRequired,
            @OmitEmpty boolean tlsVerify,
            @OmitEmpty @Nullable String advertise,
            @OmitEmpty List<RemoteGateway> gateways,
            @OmitEmpty boolean rejectUnknown,
            @OmitEmpty @Nullable Instant tlsCertNotAfter) {}

    private record RemoteGateway(String name, @OmitEmpty double tlsTimeout, List<String> urls) {}

    /**
     * Leaf nodes.
     *
     * @param authTimeout in seconds
     * @param tlsTimeout in seconds
     */
    private record Leaf(
            @OmitEmpty String host,
            @OmitEmpty int port,
            @OmitEmpty double authTimeout,
            @OmitEmpty double tlsTimeout,
            @OmitEmpty boolean tlsRequired,
            @OmitEmpty boolean tlsVerify,
            @OmitEmpty List<RemoteLeaf> remotes,
            @OmitEmpty boolean tlsOcspPeerVerify,
            @OmitEmpty @Nullable Instant tlsCertNotAfter) {}

    private record RemoteLeaf(
            String localAccount,
            @OmitEmpty double tlsTimeout,
            List<String> urls,
            @OmitEmpty @Nullable Denied deny) {}

    private record Denied(
            @OmitEmpty List<String> exports, @OmitEmpty List<String> imports) {}

    /** The super-cluster of a broker; an empty object without one. */
    static Object gateway(BrokerView view, CertificateExpiry certificate) {
        ServersView servers = view.servers();
        InetSocketAddress address = servers == null ? null : servers.gatewayAddress();
        if (servers == null || address == null) {
            return Map.of();
        }
        Map<String, List<String>> known = servers.gateways(false).addresses();
        GatewayOptions options = view.options().gateway();
        TlsOptions tls = options.tls();
        return new Gateway(
                options.name(),
                options.host(),
                address.getPort(),
                seconds(options.timeout()),
                tlsSeconds(tls),
                tls != null,
                tls != null,
                options.advertise(),
                options.remotes().stream()
                        .map(remote -> new RemoteGateway(
                                remote.name(),
                                tls == null ? 0 : tlsSeconds(tls),
                                known.getOrDefault(remote.name(), addresses(remote.urls()))))
                        .toList(),
                options.rejectsUnknown(),
                certificate.of(tls));
    }

    /** The leaf nodes of a broker; an empty object without any. */
    static Object leaf(BrokerView view, CertificateExpiry certificate) {
        LeafNodeOptions options = view.options().leafNodes();
        ServersView servers = view.servers();
        if (servers == null || !options.enabled()) {
            return Map.of();
        }
        InetSocketAddress address = servers.leafNodeAddress();
        TlsOptions tls = options.tls();
        return new Leaf(
                address == null ? "" : options.host(),
                address == null ? 0 : address.getPort(),
                address == null ? 0 : seconds(options.authTimeout()),
                address == null ? 0 : tlsSeconds(tls),
                tls != null,
                tls != null && tls.verify(),
                options.remotes().stream().map(LinksVarz::remote).toList(),
                tls != null && tls.ocspPeer() != null,
                certificate.of(tls));
    }

    private static RemoteLeaf remote(LeafRemoteOptions remote) {
        boolean isFree = remote.denyExports().isEmpty() && remote.denyImports().isEmpty();
        return new RemoteLeaf(
                Objects.requireNonNullElse(remote.account(), "$G"),
                remote.tls() == null ? 0 : tlsSeconds(remote.tls()),
                addresses(remote.urls()),
                isFree ? null : new Denied(remote.denyExports(), remote.denyImports()));
    }

    private static List<String> addresses(List<ServerUrl> urls) {
        return urls.stream().map(url -> url.host() + ":" + url.port()).toList();
    }

    private static double seconds(@Nullable Duration duration) {
        return Objects.requireNonNullElse(duration, DEFAULT_TIMEOUT).toNanos() / NANOS_PER_SECOND;
    }

    private static double tlsSeconds(@Nullable TlsOptions tls) {
        return seconds(tls == null ? null : tls.timeout());
    }
}
