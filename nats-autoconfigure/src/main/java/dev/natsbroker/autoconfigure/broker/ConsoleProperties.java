package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.config.ConsoleOptions;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties of the web console.
 *
 * @param enabled Whether to serve the console. By default, it is served if its port is set.
 * @param host Address to bind to. By default, that of the client listener.
 * @param port Port of the console; 0 for 8280, or -1 for a random one.
 * @param noTls Whether the port is plaintext although the server has TLS.
 * @param allowedOrigins Further origins under which browsers open the console.
 * @param oidc OpenID Connect provider that the page offers for signing in.
 * @param tls TLS of the port. By default, that of the server.
 * @param ocspPeer OCSP check of client certificates.
 */
record ConsoleProperties(
        @Nullable Boolean enabled,
        @Nullable String host,
        @DefaultValue("0") int port,
        @DefaultValue("false") boolean noTls,
        @DefaultValue List<String> allowedOrigins,
        @Nullable Oidc oidc,
        @NestedConfigurationProperty NatsBrokerProperties.@Nullable Tls tls,
        @NestedConfigurationProperty AdditionalProperties.@Nullable OcspPeer ocspPeer) {

    /**
     * An OpenID Connect provider.
     *
     * @param issuer Issuer URL of the provider.
     * @param clientId ID of a public client.
     * @param scope Scopes to request, separated by spaces.
     * @param origins Origins besides that of the issuer that the page may call.
     */
    record Oidc(
            @Nullable String issuer,
            @Nullable String clientId,
            @DefaultValue(ConsoleOptions.Oidc.DEFAULT_SCOPE) String scope,
            @DefaultValue List<String> origins) {}
}
