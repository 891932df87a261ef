package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.config.WriteTimeoutPolicy;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.Name;

/**
 * Cluster that the server belongs to. Its text leaves the secrets out.
 *
 * @param name Name of the cluster. That of the other servers by default.
 * @param host Address to bind to.
 * @param port Port for the other servers. Use 0 for no cluster, or -1 for any free one.
 * @param advertise Address told to the other servers in place of the one listened on, as host:port.
 * @param noAdvertise Whether clients are not told of the other servers.
 * @param routes URLs of other servers, such as nats://host:6222. One that knows the others is enough.
 * @param user User that the servers sign in as with each other.
 * @param password Password of that user.
 * @param authTimeout Time for a server to sign in.
 * @param tls TLS between the servers, with the same properties as that of the client listener.
 * @param permissions Subjects that the servers exchange messages of. All by default.
 * @param poolSize Number of connections to each server that accounts are spread over. Use -1 for a single one.
 * @param accounts Accounts with a connection of their own to each server.
 * @param connectBackoff Whether the pauses between attempts get longer.
 * @param pingInterval Time between two PINGs.
 * @param pingMax Number of unanswered PINGs before a connection is stale.
 * @param writeDeadline Maximum time for one write. That of clients by default.
 * @param connectRetries Number of further attempts to reach a server that others have told of. Use 0 for the default of 120.
 * @param writeTimeout What follows a missed write deadline. Routes always retry, so close only gives a warning.
 */
public record ClusterProperties(
        @Nullable String name,
        @DefaultValue("0.0.0.0") String host,
        @DefaultValue("0") int port,
        @Nullable String advertise,
        @DefaultValue("false") boolean noAdvertise,
        @DefaultValue List<String> routes,
        @Nullable String user,
        @Nullable String password,
        @Nullable Duration authTimeout,
        @NestedConfigurationProperty NatsBrokerProperties.@Nullable Tls tls,
        @DefaultValue Permissions permissions,
        @DefaultValue("3") int poolSize,
        @DefaultValue List<String> accounts,
        @DefaultValue("false") boolean connectBackoff,
        @Nullable Duration pingInterval,
        @DefaultValue("0") int pingMax,
        @Nullable Duration writeDeadline,
        @DefaultValue("0") int connectRetries,
        @DefaultValue("default") WriteTimeoutPolicy writeTimeout) {

    /** The constructor that Spring Boot binds. */
    @ConstructorBinding
    public ClusterProperties {}

    /** @deprecated has the properties of version 0.2.0, and defaults for later ones: use the constructor with all components */
    @Deprecated(since = "0.3.0")
    public ClusterProperties(
            @Nullable String name,
            String host,
            int port,
            @Nullable String advertise,
            boolean noAdvertise,
            List<String> routes,
            @Nullable String user,
            @Nullable String password,
            @Nullable Duration authTimeout,
            NatsBrokerProperties.@Nullable Tls tls,
            Permissions permissions,
            int poolSize,
            List<String> accounts,
            boolean connectBackoff,
            @Nullable Duration pingInterval,
            int pingMax,
            @Nullable Duration writeDeadline) {
        this(
                name,
                host,
                port,
                advertise,
                noAdvertise,
                routes,
                user,
                password,
                authTimeout,
                tls,
                permissions,
                poolSize,
                accounts,
                connectBackoff,
                pingInterval,
                pingMax,
                writeDeadline,
                0,
                WriteTimeoutPolicy.DEFAULT);
    }

    /**
     * Subjects that the servers of a cluster exchange messages of.
     *
     * @param imported Subjects whose messages are wanted from the others.
     * @param exported Subjects whose messages the others may have.
     */
    public record Permissions(
            @DefaultValue @Name("import") @NestedConfigurationProperty
            NatsBrokerProperties.Subjects imported,

            @DefaultValue @Name("export") @NestedConfigurationProperty
            NatsBrokerProperties.Subjects exported) {}

    @Override
    public String toString() {
        return "ClusterProperties[name=" + name + ", host=" + host + ", port=" + port + ", user=" + user + "]";
    }
}
