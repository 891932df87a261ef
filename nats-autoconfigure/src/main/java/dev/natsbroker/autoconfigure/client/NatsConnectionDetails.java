package dev.natsbroker.autoconfigure.client;

import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.ssl.SslBundle;

/**
 * The addresses and credentials for connecting to NATS. A bean of this type replaces {@code nats.servers} and the authentication properties,
 * for the default connection or for all connections. All other settings still come from the properties.
 *
 * @since 0.1.0
 */
public interface NatsConnectionDetails extends ConnectionDetails {
    /** URLs of one or more servers of the same system, e.g. {@code nats://127.0.0.1:4222}. */
    List<String> getServers();

    /**
     * Whether these details also apply to named connections ({@code nats.connections.<name>}), which suits tests. By default, named
     * connections use their own properties.
     */
    default boolean isForAllConnections() {
        return false;
    }

    /**
     * The details for the connection with the given properties: this instance, unless the details differ by connection. Named connections
     * consult only details that are {@linkplain #isForAllConnections for all connections}.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default NatsConnectionDetails forConnection(NatsConnectionProperties properties) {
        return this;
    }

    /** User name for password authentication; null if none. */
    default @Nullable String getUsername() {
        return null;
    }

    /** Password of the user; null if none. */
    default @Nullable String getPassword() {
        return null;
    }

    /** Authentication token; null if none. It is requested for each authentication, so it may be a token that expires. */
    default @Nullable String getToken() {
        return null;
    }

    /** Seed of an NKey ({@code SU…}), alone or with {@link #getJwt()}; null if none. */
    default @Nullable String getNkeySeed() {
        return null;
    }

    /** User JWT; null if none. A bearer token needs no {@link #getNkeySeed()}, and is requested for each authentication. */
    default @Nullable String getJwt() {
        return null;
    }

    /** Contents of a credentials file, which holds a JWT and a seed; null if none. */
    default @Nullable String getCredentials() {
        return null;
    }

    /** Certificates for TLS; null for the JVM's defaults. */
    default @Nullable SslBundle getSslBundle() {
        return null;
    }
}
