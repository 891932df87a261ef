package dev.natsbroker.autoconfigure.broker;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * WebSocket listener. Its string form omits secrets.
 *
 * @param host Address to bind to.
 * @param port WebSocket port. Use 0 to disable it, or -1 for a random port.
 * @param advertise Address that the cluster advertises to clients.
 * @param tls TLS settings of the port. Takes the same properties as the client listener.
 * @param noTls Whether to allow the port without TLS.
 * @param sameOrigin Whether the origin must match the scheme, host and port of the request.
 * @param allowedOrigins Allowed origins, such as https://example.com. All by default.
 * @param compression Whether to compress messages for clients that support it.
 * @param handshakeTimeout Timeout of the TLS and HTTP handshake. Use 0 for none.
 * @param pingInterval Interval between the server's PINGs. Defaults to that of other clients.
 * @param headers Headers to add to the HTTP response.
 * @param userCookie Name of the cookie with the user name.
 * @param passCookie Name of the cookie with the password.
 * @param tokenCookie Name of the cookie with the token.
 * @param jwtCookie Name of the cookie with the JWT of a user, in operator mode.
 * @param noAuthUser User assigned to clients without credentials. Defaults to that of other clients.
 * @param user Name of the single user for WebSocket clients.
 * @param password Password of that user, plain or bcrypt.
 * @param token Single token for WebSocket clients, plain or bcrypt.
 * @param authTimeout Authentication timeout. Defaults to that of other clients.
 */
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
