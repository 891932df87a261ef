package dev.natsbroker.autoconfigure.broker;

import static dev.natsbroker.autoconfigure.broker.NatsBrokerOptionsMapper.durationOrNull;
import static dev.natsbroker.autoconfigure.broker.NatsBrokerOptionsMapper.textOrNull;

import dev.natsbroker.broker.config.AuthorizationOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.config.WebSocketOptions;
import org.jspecify.annotations.Nullable;

/** Maps the properties of the WebSocket listener. */
final class WebSocketMapping {
    private WebSocketMapping() {}

    static WebSocketOptions.Builder map(
            WebSocketOptions.Builder options, WebSocketProperties properties, @Nullable TlsOptions tls) {
        return options.host(properties.host())
                .port(properties.port())
                .advertise(textOrNull(properties.advertise()))
                .tls(tls)
                .noTls(properties.noTls())
                .sameOrigin(properties.sameOrigin())
                .allowedOrigins(properties.allowedOrigins())
                .compression(properties.compression())
                .handshakeTimeout(properties.handshakeTimeout())
                .pingInterval(durationOrNull(properties.pingInterval()))
                .headers(properties.headers())
                .cookies(new WebSocketOptions.LoginCookies(
                        textOrNull(properties.userCookie()),
                        textOrNull(properties.passCookie()),
                        textOrNull(properties.tokenCookie()),
                        textOrNull(properties.jwtCookie())))
                .authorization(authorization(properties));
    }

    private static AuthorizationOptions authorization(WebSocketProperties properties) {
        return AuthorizationOptions.builder()
                .user(textOrNull(properties.user()))
                .password(textOrNull(properties.password()))
                .token(textOrNull(properties.token()))
                .timeout(durationOrNull(properties.authTimeout()))
                .noAuthUser(textOrNull(properties.noAuthUser()))
                .build();
    }
}
