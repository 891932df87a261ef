package dev.natsbroker.autoconfigure.broker;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * WebSocket listener. Its string form omits secrets.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record WebSocketProperties(
        @DefaultValue("0.0.0.0") String host,
        @DefaultValue("0") int port,
        @Nullable String advertise,
        @NestedConfigurationProperty NatsBrokerProperties.@Nullable Tls tls,
        @DefaultValue("false") boolean noTls,
        @DefaultValue("false") boolean sameOrigin,
        @DefaultValue List<String> allowedOrigins,
        @DefaultValue("false") boolean compression,
        @DefaultValue("2s") Duration handshakeTimeout,
        @Nullable Duration pingInterval,
        @DefaultValue Map<String, String> headers,
        @Nullable String userCookie,
        @Nullable String passCookie,
        @Nullable String tokenCookie,
        @Nullable String jwtCookie,
        @Nullable String noAuthUser,
        @Nullable String user,
        @Nullable String password,
        @Nullable String token,
        @Nullable Duration authTimeout) {

    @Override
    public String toString() {
        return "WebSocketProperties[host=" + host + ", port=" + port + ", user=" + user + "]";
    }
}
