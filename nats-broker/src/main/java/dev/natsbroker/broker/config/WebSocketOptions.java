package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.OptionValues;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The WebSocket listener.
 *
 * @param host address to bind to
 * @param port TCP port; 0 for off, -1 for a random free port
 * @param advertise {@code host[:port]} that other servers of the cluster advertise to their clients; null for the listen address
 * @param tls TLS of the port; null for none
 * @param noTls whether the listener may run without TLS
 * @param sameOrigin whether the origin of a request must match its host
 * @param allowedOrigins the allowed origins, as {@code scheme://host[:port]}; empty for all
 * @param compression whether messages are compressed for clients that request it
 * @param handshakeTimeout the timeout for the TLS handshake and the HTTP request; zero for no limit
 * @param pingInterval interval between the server's PINGs; null for the interval of other clients
 * @param headers headers of the HTTP response by name
 * @param cookies the cookies that carry a client's credentials
 * @param authorization overrides the server's authorization, which applies to anything not set here; cannot have users
 */
public record WebSocketOptions(
        String host,
        int port,
        @Nullable String advertise,
        @Nullable TlsOptions tls,
        boolean noTls,
        boolean sameOrigin,
        List<String> allowedOrigins,
        boolean compression,
        Duration handshakeTimeout,
        @Nullable Duration pingInterval,
        Map<String, String> headers,
        LoginCookies cookies,
        AuthorizationOptions authorization) {

    /** Validates the ranges and copies the collections. */
    public WebSocketOptions {
        port = WebSocketKeys.PORT.checked(port);
        handshakeTimeout = WebSocketKeys.HANDSHAKE_TIMEOUT.checked(handshakeTimeout);
        if (!authorization.users().isEmpty()) {
            throw new IllegalArgumentException(
                    "websocket authorization cannot have users: add them to the server's own");
        }
        allowedOrigins = List.copyOf(allowedOrigins);
        headers = Collections.unmodifiableMap(new LinkedHashMap<>(WebSocketKeys.HEADERS.checked(headers)));
    }

    /**
     * The names of the cookies that supply credentials missing from CONNECT; null for none.
     *
     * @param user the cookie with the user name
     * @param password the cookie with the password
     * @param token the cookie with the token
     * @param jwt the cookie with the user JWT, in operator mode
     */
    public record LoginCookies(
            @Nullable String user,
            @Nullable String password,
            @Nullable String token,
            @Nullable String jwt) {
        /** No cookies. */
        public static final LoginCookies NONE = new LoginCookies(null, null, null, null);
    }

    /** Returns the default options. */
    public static WebSocketOptions defaults() {
        return new Builder(new OptionValues()).build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return defaults().toBuilder();
    }

    /** Whether the WebSocket listener is enabled. */
    public boolean enabled() {
        return port != 0;
    }

    /**
     * Returns the server's options as they apply to WebSocket clients: with this address, TLS, authorization and PING interval. The
     * authentication timeout is not included, see {@link #authTimeout}.
     */
    public BrokerOptions applyTo(BrokerOptions server) {
        boolean replaces =
                authorization.user() != null || authorization.token() != null || authorization.noAuthUser() != null;
        return server.toBuilder()
                .host(host)
                .port(port)
                .tls(tls)
                .allowNonTls(false)
                .timing(timing -> timing.pingInterval(
                        Objects.requireNonNullElse(pingInterval, server.timing().pingInterval())))
                .authorization(ofServer -> {
                    if (replaces) {
                        ofServer.user(authorization.user())
                                .password(authorization.password())
                                .token(authorization.token())
                                .noAuthUser(authorization.noAuthUser());
                    }
                    return ofServer.required(server.authorization().required() || authorization.required());
                })
                .build();
    }

    /** The authentication timeout of WebSocket clients of {@code server}. */
    public Duration authTimeout(BrokerOptions server) {
        return Objects.requireNonNullElseGet(authorization.timeout(), server::authTimeout);
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        return new Builder(new OptionValues())
                .host(host)
                .port(port)
                .advertise(advertise)
                .tls(tls)
                .noTls(noTls)
                .sameOrigin(sameOrigin)
                .allowedOrigins(allowedOrigins)
                .compression(compression)
                .handshakeTimeout(handshakeTimeout)
                .pingInterval(pingInterval)
                .headers(headers)
                .cookies(cookies)
                .authorization(authorization);
    }

    /** Builds {@link WebSocketOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder extends ValuesBuilder<Builder> {

        Builder(OptionValues values) {
            super(values);
        }

        public Builder host(String host) {
            return with(WebSocketKeys.HOST, host);
        }

        public Builder port(int port) {
            return with(WebSocketKeys.PORT, port);
        }

        public Builder advertise(@Nullable String advertise) {
            return with(WebSocketKeys.ADVERTISE, advertise);
        }

        public Builder tls(@Nullable TlsOptions tls) {
            return with(WebSocketKeys.TLS, tls);
        }

        public Builder noTls(boolean noTls) {
            return with(WebSocketKeys.NO_TLS, noTls);
        }

        public Builder sameOrigin(boolean sameOrigin) {
            return with(WebSocketKeys.SAME_ORIGIN, sameOrigin);
        }

        public Builder allowedOrigins(List<String> allowedOrigins) {
            return with(WebSocketKeys.ALLOWED_ORIGINS, allowedOrigins);
        }

        public Builder compression(boolean compression) {
            return with(WebSocketKeys.COMPRESSION, compression);
        }

        public Builder handshakeTimeout(Duration handshakeTimeout) {
            return with(WebSocketKeys.HANDSHAKE_TIMEOUT, handshakeTimeout);
        }

        public Builder pingInterval(@Nullable Duration pingInterval) {
            return with(WebSocketKeys.PING_INTERVAL, pingInterval);
        }

        public Builder headers(Map<String, String> headers) {
            return with(WebSocketKeys.HEADERS, headers);
        }

        public Builder cookies(LoginCookies cookies) {
            return with(WebSocketKeys.USER_COOKIE, cookies.user())
                    .with(WebSocketKeys.PASSWORD_COOKIE, cookies.password())
                    .with(WebSocketKeys.TOKEN_COOKIE, cookies.token())
                    .with(WebSocketKeys.JWT_COOKIE, cookies.jwt());
        }

        public Builder authorization(AuthorizationOptions authorization) {
            WebSocketKeys.LOGIN.set(values, authorization);
            return this;
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public WebSocketOptions build() {
            return new WebSocketOptions(
                    get(WebSocketKeys.HOST),
                    get(WebSocketKeys.PORT),
                    get(WebSocketKeys.ADVERTISE),
                    get(WebSocketKeys.TLS),
                    get(WebSocketKeys.NO_TLS),
                    get(WebSocketKeys.SAME_ORIGIN),
                    get(WebSocketKeys.ALLOWED_ORIGINS),
                    get(WebSocketKeys.COMPRESSION),
                    get(WebSocketKeys.HANDSHAKE_TIMEOUT),
                    get(WebSocketKeys.PING_INTERVAL),
                    get(WebSocketKeys.HEADERS),
                    new LoginCookies(
                            get(WebSocketKeys.USER_COOKIE),
                            get(WebSocketKeys.PASSWORD_COOKIE),
                            get(WebSocketKeys.TOKEN_COOKIE),
                            get(WebSocketKeys.JWT_COOKIE)),
                    WebSocketKeys.LOGIN.get(values));
        }
    }
}
