package dev.natsbroker.autoconfigure.broker;

import static dev.natsbroker.autoconfigure.broker.OptionProperties.at;
import static dev.natsbroker.autoconfigure.broker.OptionProperties.problem;
import static dev.natsbroker.autoconfigure.broker.OptionProperties.textOrNull;

import dev.natsbroker.broker.config.ClusterKeys;
import dev.natsbroker.broker.config.CompressionMode;
import dev.natsbroker.broker.config.CompressionOptions;
import dev.natsbroker.broker.config.GatewayKeys;
import dev.natsbroker.broker.config.GatewayOptions;
import dev.natsbroker.broker.config.HttpProxyOptions;
import dev.natsbroker.broker.config.LeafNodeKeys;
import dev.natsbroker.broker.config.LeafRemoteOptions;
import dev.natsbroker.broker.config.LeafUser;
import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.config.option.OptionValues;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Maps the lists and blocks among the cluster, gateway and leaf node properties. */
final class ServersMapping {
    private final TlsMapping tls;

    ServersMapping(TlsMapping tls) {
        this.tls = tls;
    }

    void addTo(OptionValues values, NatsBrokerProperties properties) {
        ClusterProperties cluster = properties.cluster();
        LeafNodesProperties leafNodes = properties.leafNodes();
        requireUser("cluster", cluster.user(), cluster.password());
        requireUser("gateway", properties.gateway().user(), properties.gateway().password());
        values.set(ClusterKeys.ROUTES, urls("cluster.routes", cluster.routes()))
                .set(
                        ClusterKeys.IMPORTS,
                        SecurityMapping.rules(cluster.permissions().imported()))
                .set(
                        ClusterKeys.EXPORTS,
                        SecurityMapping.rules(cluster.permissions().exported()))
                .set(
                        ClusterKeys.COMPRESSION,
                        compression("cluster", cluster.compression(), CompressionMode.ACCEPT, CompressionMode.S2_FAST))
                .set(
                        GatewayKeys.REMOTES,
                        properties.gateway().gateways().stream()
                                .map(this::gateway)
                                .toList())
                .set(
                        LeafNodeKeys.USERS,
                        leafNodes.users().stream().map(ServersMapping::leafUser).toList())
                .set(LeafNodeKeys.COMPRESSION, leafCompression("leaf-nodes", leafNodes.compression()))
                .set(LeafNodeKeys.REMOTES, leafRemotes(leafNodes));
    }

    private GatewayOptions.Remote gateway(GatewayProperties.Remote remote) {
        String path = "gateway.gateways." + remote.name();
        return new GatewayOptions.Remote(
                Objects.requireNonNullElse(remote.name(), ""),
                urls(path + ".urls", remote.urls()),
                remote.tls() == null
                        ? null
                        : tls.map(path + ".tls", remote.tls()).toBuilder()
                                .verify(true)
                                .build());
    }

    /** As in nats.conf, a disabled remote is validated and then skipped. */
    private List<LeafRemoteOptions> leafRemotes(LeafNodesProperties properties) {
        List<LeafRemoteOptions> remotes = new ArrayList<>();
        for (LeafNodesProperties.Remote remote : properties.remotes()) {
            LeafRemoteOptions options = leafRemote(remote, durationOrNull(properties.dialTimeout()));
            if (!remote.disabled()) {
                remotes.add(options);
            }
        }
        return remotes;
    }

    /** The URLs of a remote, in the form that its options hold. */
    static List<ServerUrl> urlsOf(LeafNodesProperties.Remote remote) {
        String path = "leaf-nodes.remotes.urls";
        if (remote.urls().isEmpty()) {
            throw problem(path + ": no URL is set; use nats-leaf://host:port");
        }
        return urls(path, remote.urls()).stream()
                .map(ServerUrl::withLeafNodePort)
                .toList();
    }

    private static LeafUser leafUser(LeafNodesProperties.User user) {
        NatsBrokerProperties.User login = new NatsBrokerProperties.User(
                user.user(),
                user.password(),
                user.nkey(),
                user.permissions(),
                Set.of(),
                user.proxyRequired(),
                user.limits());
        return new LeafUser(SecurityMapping.user("leaf-nodes.users", login), textOrNull(user.account()));
    }

    private LeafRemoteOptions leafRemote(LeafNodesProperties.Remote remote, @Nullable Duration dialTimeoutOfAll) {
        Duration dialTimeout = durationOrNull(remote.dialTimeout());
        return LeafRemoteOptions.builder(urlsOf(remote))
                .dialTimeout(dialTimeout == null ? dialTimeoutOfAll : dialTimeout)
                .firstInfoTimeout(durationOrNull(remote.firstInfoTimeout()))
                .account(textOrNull(remote.account()))
                .credentials(remote.credentials())
                .seed(textOrNull(remote.nkey()))
                .tls(remote.tls() == null ? null : tls.map("leaf-nodes.remotes.tls", remote.tls()))
                .hub(remote.hub())
                .compression(leafCompression("leaf-nodes.remotes", remote.compression()))
                .proxy(proxy(remote.proxy()))
                .denyImports(remote.denyImports())
                .denyExports(remote.denyExports())
                .shuffles(!remote.noRandomize())
                .isolates(remote.isolateLeafnodeInterest())
                .requestsIsolation(remote.requestIsolation())
                .ignoresDiscovered(remote.ignoreDiscoveredServers())
                .build();
    }

    private static CompressionOptions leafCompression(String path, @Nullable CompressionProperties properties) {
        return compression(path, properties, CompressionMode.S2_AUTO, CompressionMode.S2_AUTO);
    }

    private static CompressionOptions compression(
            String path,
            @Nullable CompressionProperties properties,
            CompressionMode byDefault,
            CompressionMode enabled) {
        if (properties == null) {
            return CompressionOptions.of(byDefault);
        }
        String mode = textOrNull(properties.mode());
        return at(
                path + ".compression",
                () -> new CompressionOptions(
                        mode == null ? byDefault : CompressionMode.parse(mode.replace('-', '_'), enabled),
                        properties.rttThresholds()));
    }

    private static @Nullable HttpProxyOptions proxy(LeafNodesProperties.@Nullable Proxy proxy) {
        String url = proxy == null ? null : textOrNull(proxy.url());
        if (proxy == null || url == null) {
            return null;
        }
        return at(
                "leaf-nodes.remotes.proxy",
                () -> HttpProxyOptions.of(
                        url, textOrNull(proxy.username()), textOrNull(proxy.password()), proxy.timeout()));
    }

    private static void requireUser(String path, @Nullable String user, @Nullable String password) {
        if (textOrNull(user) == null && textOrNull(password) != null) {
            throw problem(path + ".password: it is set without a user; set " + path + ".user, too");
        }
    }

    /** The error message omits the URL, which may contain a password. */
    private static List<ServerUrl> urls(String path, List<String> texts) {
        return texts.stream()
                .map(text -> {
                    try {
                        return ServerUrl.parse(text.strip());
                    } catch (IllegalArgumentException e) {
                        String shown = text.substring(text.lastIndexOf('@') + 1);
                        throw problem(path + ": '" + shown + "' " + e.getMessage());
                    }
                })
                .toList();
    }

    /** As in nats.conf, zero means the default. */
    private static @Nullable Duration durationOrNull(@Nullable Duration duration) {
        return duration == null || duration.isZero() ? null : duration;
    }
}
