package dev.natsbroker.autoconfigure.broker;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Connections to other clusters, which form a super-cluster. Its text leaves the secrets out.
 *
 * @param name Name of the cluster that this server belongs to.
 * @param host Address to bind to.
 * @param port Port for the servers of other clusters. Use 0 for none, or -1 for any free one.
 * @param advertise Address told to other clusters in place of the one listened on, as host:port.
 * @param user User that the servers sign in as with each other.
 * @param password Password of that user.
 * @param authTimeout Time for a server to sign in.
 * @param tls TLS between the clusters, with the same properties as that of the client listener.
 * @param rejectUnknownCluster Whether only the clusters that are named here may connect.
 * @param connectBackoff Whether the pauses between attempts get longer.
 * @param gateways Other clusters. One that knows the others is enough.
 * @param writeDeadline Maximum time for one write. That of clients by default.
 */
public record GatewayProperties(
        @Nullable String name,
        @DefaultValue("0.0.0.0") String host,
        @DefaultValue("0") int port,
        @Nullable String advertise,
        @Nullable String user,
        @Nullable String password,
        @Nullable Duration authTimeout,
        @NestedConfigurationProperty NatsBrokerProperties.@Nullable Tls tls,
        @DefaultValue("false") boolean rejectUnknownCluster,
        @DefaultValue("false") boolean connectBackoff,
        @DefaultValue List<Remote> gateways,
        @Nullable Duration writeDeadline) {

    /** The constructor that Spring Boot binds. */
    @ConstructorBinding
    public GatewayProperties {}

    /** @deprecated has the properties of version 0.2.0, and defaults for later ones: use the constructor with all components */
    @Deprecated(since = "0.3.0")
    public GatewayProperties(
            @Nullable String name,
            String host,
            int port,
            @Nullable String advertise,
            @Nullable String user,
            @Nullable String password,
            @Nullable Duration authTimeout,
            NatsBrokerProperties.@Nullable Tls tls,
            boolean rejectUnknownCluster,
            boolean connectBackoff,
            List<Remote> gateways) {
        this(
                name,
                host,
                port,
                advertise,
                user,
                password,
                authTimeout,
                tls,
                rejectUnknownCluster,
                connectBackoff,
                gateways,
                null);
    }

    /**
     * Another cluster.
     *
     * @param name Name of the cluster.
     * @param urls URLs of some of its servers, such as nats://host:7222.
     */
    public record Remote(String name, @DefaultValue List<String> urls) {}

    @Override
    public String toString() {
        return "GatewayProperties[name=" + name + ", host=" + host + ", port=" + port + ", user=" + user + "]";
    }
}
