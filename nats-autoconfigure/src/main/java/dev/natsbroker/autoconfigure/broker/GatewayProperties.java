package dev.natsbroker.autoconfigure.broker;

import java.time.Duration;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Connections to other clusters, which form a super-cluster. Its string form omits secrets.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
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

    /**
     * Remote cluster.
     *
     * @param name Name of the cluster.
     * @param urls URLs of some of its servers, such as nats://host:7222.
     * @param tls TLS settings of the connection to it, instead of those of all gateways.
     */
    public record Remote(String name, @DefaultValue List<String> urls, NatsBrokerProperties.@Nullable Tls tls) {}

    @Override
    public String toString() {
        return "GatewayProperties[name=" + name + ", host=" + host + ", port=" + port + ", user=" + user + "]";
    }
}
