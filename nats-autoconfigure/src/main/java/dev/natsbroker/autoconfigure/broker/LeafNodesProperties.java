package dev.natsbroker.autoconfigure.broker;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Leaf nodes: servers that extend this one, and servers that this one extends.
 *
 * @param host Address to bind to.
 * @param port Port for leaf nodes. Use 0 for none, or -1 for any free one.
 * @param advertise Address told to leaf nodes in place of the one listened on, as host:port.
 * @param noAdvertise Whether leaf nodes are not told of the other servers of the cluster.
 * @param users Users that may connect as leaf nodes. Those that may connect as clients by default.
 * @param authTimeout Time for a leaf node to sign in.
 * @param tls TLS of the port, with the same properties as that of the client listener.
 * @param isolateLeafnodeInterest Whether leaf nodes are not told of each other.
 * @param reconnect Pause before a lost server is connected to again.
 * @param minVersion Oldest version of a server that may connect, such as 2.8.0. All by default.
 * @param remotes Servers that this one connects to as a leaf node.
 * @param account Account of leaf nodes that connect without a login. The default one if it is not set.
 * @param dialTimeout Maximum time for one attempt to connect to a remote. One second by default.
 * @param writeDeadline Maximum time for one write. That of clients by default.
 */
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
        @Nullable Duration writeDeadline) {

    /** The constructor that Spring Boot binds. */
    @ConstructorBinding
    public LeafNodesProperties {}

    /** @deprecated has the properties of version 0.2.0, and defaults for later ones: use the constructor with all components */
    @Deprecated(since = "0.3.0")
    public LeafNodesProperties(
            String host,
            int port,
            @Nullable String advertise,
            boolean noAdvertise,
            List<User> users,
            @Nullable Duration authTimeout,
            NatsBrokerProperties.@Nullable Tls tls,
            boolean isolateLeafnodeInterest,
            Duration reconnect,
            @Nullable String minVersion,
            List<Remote> remotes) {
        this(
                host,
                port,
                advertise,
                noAdvertise,
                users,
                authTimeout,
                tls,
                isolateLeafnodeInterest,
                reconnect,
                minVersion,
                remotes,
                null,
                null,
                null);
    }

    /**
     * User of leaf nodes. Its text leaves the secret out.
     *
     * @param user Name of the user.
     * @param password Password, plain or bcrypt.
     * @param nkey Public NKey.
     * @param account Account that the leaf node extends. The default one if it is not set.
     * @param permissions What the leaf node may publish and subscribe to.
     * @param proxyRequired Whether the leaf node has to connect through a trusted proxy.
     */
    public record User(
            @Nullable String user,
            @Nullable String password,
            @Nullable String nkey,
            @Nullable String account,
            NatsBrokerProperties.@Nullable Permissions permissions,
            @DefaultValue("false") boolean proxyRequired) {

        /** The constructor that Spring Boot binds. */
        @ConstructorBinding
        public User {}

        /** @deprecated has the properties of version 0.2.0, and defaults for later ones: use the constructor with all components */
        @Deprecated(since = "0.3.0")
        public User(
                @Nullable String user,
                @Nullable String password,
                @Nullable String nkey,
                @Nullable String account,
                NatsBrokerProperties.@Nullable Permissions permissions) {
            this(user, password, nkey, account, permissions, false);
        }

        @Override
        public String toString() {
            return "User[" + (user == null ? nkey : user) + "]";
        }
    }

    /**
     * Server, or one of several of a cluster, that this server connects to. Its text leaves the secrets out.
     *
     * @param urls Where it is, such as nats-leaf://host:7422. One after the other is tried.
     * @param account Account of this server that is extended. The default one if it is not set.
     * @param credentials File with the JWT and the seed of a user.
     * @param nkey Seed of the NKey that this server signs in with.
     * @param tls TLS of the connection.
     * @param hub Whether this server is the hub although it connects.
     * @param denyImports Subjects whose messages are not wanted from there.
     * @param denyExports Subjects whose messages do not go there.
     * @param noRandomize Whether the URLs are tried in their order.
     * @param isolateLeafnodeInterest Whether the other server is not told of the other leaf nodes of this one.
     * @param requestIsolation Whether the other server is asked not to tell this one of its other leaf nodes.
     * @param ignoreDiscoveredServers Whether only these URLs are tried, and none that the other server tells of.
     * @param disabled Whether the remote is checked but not connected to.
     * @param dialTimeout Maximum time for one attempt to connect. That of all remotes by default.
     * @param firstInfoTimeout Further time for the other server to send its INFO.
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
            @Nullable Duration firstInfoTimeout) {

        /** The constructor that Spring Boot binds. */
        @ConstructorBinding
        public Remote {}

        /** @deprecated has the properties of version 0.2.0, and defaults for later ones: use the constructor with all components */
        @Deprecated(since = "0.3.0")
        public Remote(
                List<String> urls,
                @Nullable String account,
                @Nullable Path credentials,
                @Nullable String nkey,
                NatsBrokerProperties.@Nullable Tls tls,
                boolean hub,
                List<String> denyImports,
                List<String> denyExports,
                boolean noRandomize,
                boolean isolateLeafnodeInterest,
                boolean requestIsolation,
                boolean ignoreDiscoveredServers) {
            this(
                    urls,
                    account,
                    credentials,
                    nkey,
                    tls,
                    hub,
                    denyImports,
                    denyExports,
                    noRandomize,
                    isolateLeafnodeInterest,
                    requestIsolation,
                    ignoreDiscoveredServers,
                    false,
                    null,
                    null);
        }

        @Override
        public String toString() {
            return "Remote[account=" + account + ", hub=" + hub + "]";
        }
    }
}
