package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.config.WriteTimeoutPolicy;
import java.time.Duration;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.Name;

/**
 * Cluster that the server belongs to. Its string form omits secrets.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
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
        @DefaultValue("default") WriteTimeoutPolicy writeTimeout,
        @NestedConfigurationProperty @Nullable CompressionProperties compression) {

    /**
     * Subjects allowed on routes.
     *
     * @param imported Subjects to receive from other servers.
     * @param exported Subjects to send to other servers.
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
