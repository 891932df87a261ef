package dev.natsbroker.broker.auth;

import org.jspecify.annotations.Nullable;

/**
 * The connection of a client that logs in, for those who decide about more than its credentials.
 *
 * @param id the connection's number
 * @param address where the client connects from
 * @param name the name that it gave itself
 * @param language the language of its library
 * @param version the version of its library
 * @param protocol the protocol version in its CONNECT
 * @param tls what its TLS handshake agreed on; null without TLS
 */
public record ClientDetails(
        long id,
        String address,
        @Nullable String name,
        @Nullable String language,
        @Nullable String version,
        int protocol,
        @Nullable TlsDetails tls) {
    /** Nothing is known, and nobody asks. */
    public static final ClientDetails UNKNOWN = new ClientDetails(0, "", null, null, null, 0, null);
}
