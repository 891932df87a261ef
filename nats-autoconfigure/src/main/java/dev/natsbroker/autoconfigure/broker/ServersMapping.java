package dev.natsbroker.autoconfigure.broker;

import static dev.natsbroker.autoconfigure.broker.NatsBrokerOptionsMapper.durationOrNull;
import static dev.natsbroker.autoconfigure.broker.NatsBrokerOptionsMapper.textOrNull;

import dev.natsbroker.broker.config.ClusterOptions;
import dev.natsbroker.broker.config.CompressionMode;
import dev.natsbroker.broker.config.CompressionOptions;
import dev.natsbroker.broker.config.GatewayOptions;
import dev.natsbroker.broker.config.HttpProxyOptions;
import dev.natsbroker.broker.config.LeafNodeOptions;
import dev.natsbroker.broker.config.LeafRemoteOptions;
import dev.natsbroker.broker.config.LeafUser;
import dev.natsbroker.broker.config.ServerLogin;
import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.config.TlsOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Maps the cluster, gateway and leaf node properties. */
final class ServersMapping {
    private final TlsMapping tls;

    ServersMapping(TlsMapping tls) {
        this.tls = tls;
    }

    ClusterOptions.Builder cluster(
            ClusterOptions.Builder options, ClusterProperties properties, AdditionalProperties.ServerPort additional) {
        return options.name(textOrNull(properties.name()))
                .host(properties.host())
                .port(properties.port())
                .advertise(textOrNull(properties.advertise()))
                .noAdvertise(properties.noAdvertise())
                .routes(urls("cluster.routes", properties.routes()))
                .login(login("cluster", properties.user(), properties.password()))
                .timeout(properties.authTimeout())
                .tls(ofServers("cluster.tls", properties.tls(), additional.tls()))
                .importSubjects(SecurityMapping.rules(properties.permissions().imported()))
                .exportSubjects(SecurityMapping.rules(properties.permissions().exported()))
                .poolSize(properties.poolSize())
                .accounts(properties.accounts())
                .compression(compression(
                        "cluster", properties.compression(), CompressionMode.ACCEPT, CompressionMode.S2_FAST))
                .connectBackoff(properties.connectBackoff())
                .pingInterval(properties.pingInterval())
                .pingMax(properties.pingMax())
                .connectRetries(properties.connectRetries())
                .writeTimeout(properties.writeTimeout())
                .writeDeadline(properties.writeDeadline());
    }

    GatewayOptions.Builder gateway(
            GatewayOptions.Builder options, GatewayProperties properties, AdditionalProperties.ServerPort additional) {
        return options.name(textOrNull(properties.name()))
                .host(properties.host())
                .port(properties.port())
                .advertise(textOrNull(properties.advertise()))
                .login(login("gateway", properties.user(), properties.password()))
                .timeout(properties.authTimeout())
                .tls(ofServers("gateway.tls", properties.tls(), additional.tls()))
                .rejectsUnknown(properties.rejectUnknownCluster())
                .connectBackoff(properties.connectBackoff())
                .writeDeadline(durationOrNull(properties.writeDeadline()))
                .remotes(properties.gateways().stream()
                        .map(remote -> new GatewayOptions.Remote(
                                Objects.requireNonNullElse(remote.name(), ""),
                                urls("gateway.gateways." + remote.name() + ".urls", remote.urls())))
                        .toList());
    }

    LeafNodeOptions.Builder leafNodes(
            LeafNodeOptions.Builder options, LeafNodesProperties properties, AdditionalProperties.Port additional) {
        return options.host(properties.host())
                .port(properties.port())
                .advertise(textOrNull(properties.advertise()))
                .noAdvertise(properties.noAdvertise())
                .users(properties.users().stream().map(ServersMapping::leafUser).toList())
                .authTimeout(properties.authTimeout())
                .tls(tls.ofPort("leaf-nodes.tls", properties.tls(), additional.tls()))
                .isolates(properties.isolateLeafnodeInterest())
                .reconnect(properties.reconnect())
                .minVersion(textOrNull(properties.minVersion()))
                .account(textOrNull(properties.account()))
                .writeDeadline(durationOrNull(properties.writeDeadline()))
                .compression(leafCompression("leaf-nodes", properties.compression()))
                .remotes(leafRemotes(properties));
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
            throw problem(path, "no URL is set; use nats-leaf://host:port");
        }
        return urls(path, remote.urls()).stream().map(ServersMapping::leafUrl).toList();
    }

    private static LeafUser leafUser(LeafNodesProperties.User user) {
        NatsBrokerProperties.User login =
                new NatsBrokerProperties.User(user.user(), user.password(), user.nkey(), user.permissions(), Set.of());
        return new LeafUser(
                SecurityMapping.user("leaf-nodes.users", login, user.proxyRequired(), user.limits()),
                textOrNull(user.account()));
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

    private static ServerUrl leafUrl(ServerUrl url) {
        if (url.port() != 0) {
            return url;
        }
        int port = switch (url.scheme()) {
            case "ws" -> 80;
            case "wss" -> 443;
            default -> LeafNodeOptions.DEFAULT_PORT;
        };
        return new ServerUrl(url.scheme(), url.host(), port, url.login(), url.path());
    }

    /** As in nats.conf, every server must present a certificate. */
    private @Nullable TlsOptions ofServers(
            String path, NatsBrokerProperties.@Nullable Tls properties, AdditionalProperties.ServerTls additional) {
        TlsOptions options = tls.ofPort(path, properties, new AdditionalProperties.Tls(additional.ocspPeer()));
        boolean checksUrls = additional.verifyCertAndCheckKnownUrls();
        if (options == null && checksUrls) {
            throw problem(
                    path + ".verify-cert-and-check-known-urls",
                    "it is set for a port without TLS; set " + path + ".bundle, or cert-file and key-file");
        }
        return options == null
                ? null
                : options.toBuilder().verify(true).checkKnownUrls(checksUrls).build();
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
        try {
            return new CompressionOptions(
                    mode == null ? byDefault : CompressionMode.parse(mode.replace('-', '_'), enabled),
                    properties.rttThresholds());
        } catch (IllegalArgumentException e) {
            throw problem(path + ".compression", String.valueOf(e.getMessage()));
        }
    }

    private static @Nullable HttpProxyOptions proxy(LeafNodesProperties.@Nullable Proxy proxy) {
        String url = proxy == null ? null : textOrNull(proxy.url());
        if (proxy == null || url == null) {
            return null;
        }
        try {
            return HttpProxyOptions.of(
                    url, textOrNull(proxy.username()), textOrNull(proxy.password()), proxy.timeout());
        } catch (IllegalArgumentException e) {
            throw problem("leaf-nodes.remotes.proxy", String.valueOf(e.getMessage()));
        }
    }

    private static @Nullable ServerLogin login(String path, @Nullable String user, @Nullable String password) {
        String name = textOrNull(user);
        if (name == null && textOrNull(password) != null) {
            throw problem(path + ".password", "it is set without a user; set " + path + ".user, too");
        }
        return name == null ? null : new ServerLogin(name, textOrNull(password));
    }

    /** The error message omits the URL, which may contain a password. */
    private static List<ServerUrl> urls(String path, List<String> texts) {
        return texts.stream()
                .map(text -> {
                    try {
                        return ServerUrl.parse(text.strip());
                    } catch (IllegalArgumentException e) {
                        String shown = text.substring(text.lastIndexOf('@') + 1);
                        throw problem(path, "'" + shown + "' " + e.getMessage());
                    }
                })
                .toList();
    }

    private static IllegalArgumentException problem(String path, String what) {
        return new IllegalArgumentException(NatsBrokerProperties.PREFIX + "." + path + ": " + what);
    }
}
