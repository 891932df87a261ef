package dev.natsbroker.broker.config;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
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

    private static final Pattern HEADER_NAME = Pattern.compile("[A-Za-z0-9!#$%&'*+.^_`|~-]+");
    private static final Pattern HEADER_VALUE = Pattern.compile("[\\t\\x20-\\x7e\\x80-\\xff]*");

    /** Validates the ranges and copies the collections. */
    public WebSocketOptions {
        ListenOptions.requireOptionalPort("websocket port", port);
        if (handshakeTimeout.isNegative()) {
            throw new IllegalArgumentException("websocket handshake_timeout is negative: use a positive duration");
        }
        if (!authorization.users().isEmpty()) {
            throw new IllegalArgumentException(
                    "websocket authorization cannot have users: add them to the server's own");
        }
        allowedOrigins = List.copyOf(allowedOrigins);
        headers = Collections.unmodifiableMap(new LinkedHashMap<>(headers));
        headers.forEach(WebSocketOptions::requireHeader);
    }

    private static void requireHeader(String name, String value) {
        if (!HEADER_NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("websocket header \"" + name
                    + "\" is not a valid HTTP header name: use letters, digits and hyphens");
        }
        if (!HEADER_VALUE.matcher(value).matches()) {
            throw new IllegalArgumentException(
                    "the value of websocket header \"" + name + "\" has characters that HTTP does not allow");
        }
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
        return builder().build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return new Builder();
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
        Builder builder = new Builder();
        builder.host = host;
        builder.port = port;
        builder.advertise = advertise;
        builder.tls = tls;
        builder.noTls = noTls;
        builder.sameOrigin = sameOrigin;
        builder.allowedOrigins = allowedOrigins;
        builder.compression = compression;
        builder.handshakeTimeout = handshakeTimeout;
        builder.pingInterval = pingInterval;
        builder.headers = headers;
        builder.cookies = cookies;
        builder.authorization = authorization;
        return builder;
    }

    /** Builds {@link WebSocketOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder {
        private String host = ListenOptions.DEFAULT_HOST;
        private int port;
        private @Nullable String advertise;
        private @Nullable TlsOptions tls;
        private boolean noTls;
        private boolean sameOrigin;
        private List<String> allowedOrigins = List.of();
        private boolean compression;
        private Duration handshakeTimeout = Duration.ofSeconds(2);
        private @Nullable Duration pingInterval;
        private Map<String, String> headers = Map.of();
        private LoginCookies cookies = LoginCookies.NONE;
        private AuthorizationOptions authorization = AuthorizationOptions.defaults();

        private Builder() {}

        public Builder host(String host) {
            this.host = host;
            return this;
        }

        public Builder port(int port) {
            this.port = port;
            return this;
        }

        public Builder advertise(@Nullable String advertise) {
            this.advertise = advertise;
            return this;
        }

        public Builder tls(@Nullable TlsOptions tls) {
            this.tls = tls;
            return this;
        }

        public Builder noTls(boolean noTls) {
            this.noTls = noTls;
            return this;
        }

        public Builder sameOrigin(boolean sameOrigin) {
            this.sameOrigin = sameOrigin;
            return this;
        }

        public Builder allowedOrigins(List<String> allowedOrigins) {
            this.allowedOrigins = allowedOrigins;
            return this;
        }

        public Builder compression(boolean compression) {
            this.compression = compression;
            return this;
        }

        public Builder handshakeTimeout(Duration handshakeTimeout) {
            this.handshakeTimeout = handshakeTimeout;
            return this;
        }

        public Builder pingInterval(@Nullable Duration pingInterval) {
            this.pingInterval = pingInterval;
            return this;
        }

        public Builder headers(Map<String, String> headers) {
            this.headers = headers;
            return this;
        }

        public Builder cookies(LoginCookies cookies) {
            this.cookies = cookies;
            return this;
        }

        public Builder authorization(AuthorizationOptions authorization) {
            this.authorization = authorization;
            return this;
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public WebSocketOptions build() {
            return new WebSocketOptions(
                    host,
                    port,
                    advertise,
                    tls,
                    noTls,
                    sameOrigin,
                    allowedOrigins,
                    compression,
                    handshakeTimeout,
                    pingInterval,
                    headers,
                    cookies,
                    authorization);
        }
    }
}
