package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.OptionValues;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The listener of the web console. It needs {@code dev.natsbroker:nats-console} on the class path.
 *
 * @param host address to bind to; null for that of the client listener
 * @param port TCP port; 0 for off, -1 for a random free port
 * @param tls TLS of the port; null to {@linkplain BrokerOptions#consoleTls inherit it}
 * @param noTls whether the port is plaintext although the server has TLS
 * @param allowedOrigins further origins under which browsers open the console, as {@code scheme://host[:port]}
 * @param oidc the OpenID Connect provider that the page offers for signing in; null for none
 */
public record ConsoleOptions(
        @Nullable String host,
        int port,
        @Nullable TlsOptions tls,
        boolean noTls,
        List<String> allowedOrigins,
        @Nullable Oidc oidc) {

    /** The port of a {@code console} block that names none. */
    public static final int DEFAULT_PORT = 8280;

    /** Validates the port and copies the list. */
    public ConsoleOptions {
        port = ConsoleKeys.PORT.checked(port);
        allowedOrigins = List.copyOf(allowedOrigins);
    }

    /**
     * An OpenID Connect provider. The page presents its access token as the NATS token, for an auth callout to verify.
     *
     * @param issuer the provider's issuer URL
     * @param clientId the ID of a public client
     * @param scope the scopes to request, separated by spaces
     * @param origins origins besides the issuer's that the page may call, such as that of the token endpoint
     */
    public record Oidc(String issuer, String clientId, String scope, List<String> origins) {
        /** The scopes of an {@code oidc} block that names none. */
        public static final String DEFAULT_SCOPE = "openid profile";

        /** Copies the list. */
        public Oidc {
            origins = List.copyOf(origins);
        }
    }

    /** Returns the default options, with the console off. */
    public static ConsoleOptions defaults() {
        return new Builder(new OptionValues()).build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return defaults().toBuilder();
    }

    /** Whether the console is enabled. */
    public boolean enabled() {
        return port != 0;
    }

    @Nullable
    TlsOptions tlsBeside(@Nullable TlsOptions ofClients, @Nullable TlsOptions ofWebSocket) {
        if (!enabled() || noTls) {
            return null;
        }
        if (tls != null) {
            return tls;
        }
        return ofClients == null || verifies(ofWebSocket) && !verifies(ofClients) ? ofWebSocket : ofClients;
    }

    static boolean verifies(@Nullable TlsOptions tls) {
        return tls != null && (tls.verify() || tls.verifyAndMap());
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        return new Builder(new OptionValues())
                .host(host)
                .port(port)
                .tls(tls)
                .noTls(noTls)
                .allowedOrigins(allowedOrigins)
                .oidc(oidc);
    }

    /** Builds {@link ConsoleOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder extends ValuesBuilder<Builder> {

        Builder(OptionValues values) {
            super(values);
        }

        public Builder host(@Nullable String host) {
            return with(ConsoleKeys.HOST, host);
        }

        public Builder port(int port) {
            return with(ConsoleKeys.PORT, port);
        }

        public Builder tls(@Nullable TlsOptions tls) {
            return with(ConsoleKeys.TLS, tls);
        }

        public Builder noTls(boolean noTls) {
            return with(ConsoleKeys.NO_TLS, noTls);
        }

        public Builder allowedOrigins(List<String> allowedOrigins) {
            return with(ConsoleKeys.ALLOWED_ORIGINS, allowedOrigins);
        }

        public Builder oidc(@Nullable Oidc oidc) {
            return with(ConsoleKeys.OIDC, oidc);
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public ConsoleOptions build() {
            return new ConsoleOptions(
                    get(ConsoleKeys.HOST),
                    get(ConsoleKeys.PORT),
                    get(ConsoleKeys.TLS),
                    get(ConsoleKeys.NO_TLS),
                    get(ConsoleKeys.ALLOWED_ORIGINS),
                    get(ConsoleKeys.OIDC));
        }
    }
}
