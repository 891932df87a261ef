package dev.natsbroker.autoconfigure.broker;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Inbound and outbound leaf node connections.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record LeafNodesProperties(
        @DefaultValue("0.0.0.0") String host,
        @DefaultValue("0") int port,
        @Nullable String advertise,
        @DefaultValue("false") boolean noAdvertise,
        @DefaultValue List<User> users,
        @Nullable Duration authTimeout,
        @NestedConfigurationProperty NatsBrokerProperties.@Nullable Tls tls,
        @DefaultValue("false") boolean isolateLeafnodeInterest,
        @DefaultValue("1s") Duration reconnect,
        @Nullable String minVersion,
        @DefaultValue List<Remote> remotes,
        @Nullable String account,
        @Nullable Duration dialTimeout,
        @Nullable Duration writeDeadline,
        @NestedConfigurationProperty @Nullable CompressionProperties compression) {

    /**
     * Leaf node user. Its string form omits the password.
     *
     * @param user Name of the user.
     * @param password Password, plain or bcrypt.
     * @param nkey Public NKey.
     * @param account Account that the leaf node is bound to. The default account if not set.
     * @param permissions Publish and subscribe permissions of the leaf node.
     * @param proxyRequired Whether the leaf node must connect through a trusted proxy.
     * @param limits Rate limits of the leaf node.
     */
    public record User(
            @Nullable String user,
            @Nullable String password,
            @Nullable String nkey,
            @Nullable String account,
            NatsBrokerProperties.@Nullable Permissions permissions,
            @DefaultValue("false") boolean proxyRequired,
            @Nullable UserLimitsProperties limits) {

        @Override
        public String toString() {
            return "User[" + (user == null ? nkey : user) + "]";
        }
    }

    /**
     * Remote server or cluster that this server connects to as a leaf node. Its string form omits secrets.
     *
     * @param urls URLs of the remote, such as nats-leaf://host:7422. Tried in turn.
     * @param account Local account of the connection. The default account if not set.
     * @param credentials Credentials file with a user JWT and seed.
     * @param nkey NKey seed with which this server authenticates.
     * @param tls TLS settings of the connection.
     * @param hub Whether this server acts as the hub, although it opens the connection.
     * @param denyImports Subjects not to receive from the remote.
     * @param denyExports Subjects not to send to the remote.
     * @param noRandomize Whether to try the URLs in their configured order.
     * @param isolateLeafnodeInterest Whether to withhold the interest of this server's other leaf nodes from the remote.
     * @param requestIsolation Whether to ask the remote to withhold the interest of its other leaf nodes.
     * @param ignoreDiscoveredServers Whether to ignore the servers that the remote advertises.
     * @param disabled Whether to validate the remote without connecting to it.
     * @param dialTimeout Timeout of a connection attempt. Defaults to the dial timeout of all remotes.
     * @param firstInfoTimeout Additional time to wait for the remote's first INFO.
     * @param compression Compression of the connection.
     * @param proxy HTTP proxy to connect through. None by default.
     */
    public record Remote(
            @DefaultValue List<String> urls,
            @Nullable String account,
            @Nullable Path credentials,
            @Nullable String nkey,
            NatsBrokerProperties.@Nullable Tls tls,
            @DefaultValue("false") boolean hub,
            @DefaultValue List<String> denyImports,
            @DefaultValue List<String> denyExports,
            @DefaultValue("false") boolean noRandomize,
            @DefaultValue("false") boolean isolateLeafnodeInterest,
            @DefaultValue("false") boolean requestIsolation,
            @DefaultValue("false") boolean ignoreDiscoveredServers,
            @DefaultValue("false") boolean disabled,
            @Nullable Duration dialTimeout,
            @Nullable Duration firstInfoTimeout,
            @Nullable CompressionProperties compression,
            @Nullable Proxy proxy) {

        @Override
        public String toString() {
            return "Remote[account=" + account + ", hub=" + hub + "]";
        }
    }

    /**
     * HTTP proxy of a remote. Its string form omits secrets.
     *
     * @param url URL of the proxy, as http://host:port.
     * @param username User name for Basic authentication.
     * @param password Password for Basic authentication.
     * @param timeout Timeout for connecting to the proxy, and for its response. Defaults to the dial timeout.
     * @since 0.3.0
     */
    public record Proxy(
            @Nullable String url,
            @Nullable String username,
            @Nullable String password,
            @Nullable Duration timeout) {
        @Override
        public String toString() {
            return "Proxy[username=" + username + "]";
        }
    }
}
