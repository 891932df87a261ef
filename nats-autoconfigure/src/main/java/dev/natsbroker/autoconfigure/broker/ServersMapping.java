package dev.natsbroker.autoconfigure.broker;

import static dev.natsbroker.autoconfigure.broker.NatsBrokerOptionsMapper.textOrNull;

import dev.natsbroker.broker.config.ClusterOptions;
import dev.natsbroker.broker.config.GatewayOptions;
import dev.natsbroker.broker.config.LeafNodeOptions;
import dev.natsbroker.broker.config.LeafRemoteOptions;
import dev.natsbroker.broker.config.LeafUser;
import dev.natsbroker.broker.config.ServerLogin;
import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.config.TlsOptions;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Maps the ways to other servers: cluster, super-cluster and leaf nodes. */
final class ServersMapping {
    private final TlsMapping tls;

    ServersMapping(TlsMapping tls) {
        this.tls = tls;
    }

    ClusterOptions.Builder cluster(ClusterOptions.Builder options, ClusterProperties properties) {
        return options.name(textOrNull(properties.name()))
                .host(properties.host())
                .port(properties.port())
                .advertise(textOrNull(properties.advertise()))
                .noAdvertise(properties.noAdvertise())
                .routes(urls("cluster.routes", properties.routes()))
                .login(login("cluster", properties.user(), properties.password()))
                .timeout(properties.authTimeout())
                .tls(ofServers(properties.tls()))
                .importSubjects(SecurityMapping.rules(properties.permissions().imported()))
                .exportSubjects(SecurityMapping.rules(properties.permissions().exported()))
                .poolSize(properties.poolSize())
                .accounts(properties.accounts())
                .connectBackoff(properties.connectBackoff())
                .pingInterval(properties.pingInterval())
                .pingMax(properties.pingMax())
                .writeDeadline(properties.writeDeadline());
    }

    GatewayOptions.Builder gateway(GatewayOptions.Builder options, GatewayProperties properties) {
        return options.name(textOrNull(properties.name()))
                .host(properties.host())
                .port(properties.port())
                .advertise(textOrNull(properties.advertise()))
                .login(login("gateway", properties.user(), properties.password()))
                .timeout(properties.authTimeout())
                .tls(ofServers(properties.tls()))
                .rejectsUnknown(properties.rejectUnknownCluster())
                .connectBackoff(properties.connectBackoff())
                .remotes(properties.gateways().stream()
                        .map(remote -> new GatewayOptions.Remote(
                                remote.name(), urls("gateway.gateways." + remote.name() + ".urls", remote.urls())))
                        .toList());
    }

    LeafNodeOptions.Builder leafNodes(LeafNodeOptions.Builder options, LeafNodesProperties properties) {
        return options.host(properties.host())
                .port(properties.port())
                .advertise(textOrNull(properties.advertise()))
                .noAdvertise(properties.noAdvertise())
                .users(properties.users().stream().map(ServersMapping::leafUser).toList())
                .authTimeout(properties.authTimeout())
                .tls(properties.tls() == null ? null : tls.map(properties.tls()))
                .isolates(properties.isolateLeafnodeInterest())
                .reconnect(properties.reconnect())
                .minVersion(textOrNull(properties.minVersion()))
                .remotes(properties.remotes().stream().map(this::leafRemote).toList());
    }

    private static LeafUser leafUser(LeafNodesProperties.User user) {
        NatsBrokerProperties.User login =
                new NatsBrokerProperties.User(user.user(), user.password(), user.nkey(), user.permissions(), Set.of());
        return new LeafUser(SecurityMapping.user("leaf-nodes.users", login), textOrNull(user.account()));
    }

    private LeafRemoteOptions leafRemote(LeafNodesProperties.Remote remote) {
        String path = "leaf-nodes.remotes.urls";
        if (remote.urls().isEmpty()) {
            throw problem(path, "there is none; use nats-leaf://host:port");
        }
        return LeafRemoteOptions.builder(urls(path, remote.urls()).stream()
                        .map(ServersMapping::leafUrl)
                        .toList())
                .account(textOrNull(remote.account()))
                .credentials(remote.credentials())
                .seed(textOrNull(remote.nkey()))
                .tls(remote.tls() == null ? null : tls.map(remote.tls()))
                .hub(remote.hub())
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

    /** As in a file, all servers have to show a certificate. */
    private @Nullable TlsOptions ofServers(NatsBrokerProperties.@Nullable Tls properties) {
        return properties == null
                ? null
                : tls.map(properties).toBuilder().verify(true).build();
    }

    private static @Nullable ServerLogin login(String path, @Nullable String user, @Nullable String password) {
        String name = textOrNull(user);
        if (name == null && textOrNull(password) != null) {
            throw problem(path + ".password", "there is no user beside it; set " + path + ".user, too");
        }
        return name == null ? null : new ServerLogin(name, textOrNull(password));
    }

    /** A text with a password is no part of the message. */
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
