package dev.natsbroker.spring.callout;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A server's authorization request for a connecting client.
 *
 * @param server the server that sent and signed the request
 * @param client the connecting client
 * @param credentials the credentials that the client presented
 * @param tls the client's TLS connection; null without TLS, or if the server does not report it
 * @param userKey the public NKey that the server generated for this connection; the subject of the response
 * @param issuer the public NKey that the server configuration names as the issuer of responses
 * @param expires when the request expires and the client is no longer waiting
 * @since 0.2.0
 */
public record AuthRequest(
        Server server,
        Client client,
        Credentials credentials,
        @Nullable Tls tls,
        String userKey,
        String issuer,
        Instant expires) {

    /**
     * The requesting server.
     *
     * @param id its public NKey
     * @param name its name
     * @param host the address that it listens on
     * @param version its nats-server version, or the version it is compatible with
     * @param cluster name of its cluster, null if absent
     * @param tags its tags
     */
    public record Server(
            String id,
            String name,
            String host,
            @Nullable String version,
            @Nullable String cluster,
            List<String> tags) {}

    /**
     * The connecting client.
     *
     * @param host the address that it connects from
     * @param id its connection id on the server, as in monitoring and logs
     * @param name its connection name, null if absent
     * @param kind {@code Client}, or {@code Leafnode} for a server
     * @param type {@code nats}, {@code websocket} or {@code mqtt}; null for a leaf node
     * @param language language of its client library, null if not reported
     * @param version version of its library, null if not reported
     * @param mqttId its MQTT client identifier, which the server has not verified; null for other protocols
     */
    public record Client(
            String host,
            long id,
            @Nullable String name,
            @Nullable String kind,
            @Nullable String type,
            @Nullable String language,
            @Nullable String version,
            @Nullable String mqttId) {}

    /**
     * The client's TLS connection.
     *
     * @param version such as {@code 1.3}
     * @param cipher name of the cipher suite
     * @param certificates the certificates that the client presented, in PEM, if the server has not verified them
     * @param verifiedChains the certificate chains that the server verified, in PEM; each chain begins with the client's own certificate
     */
    public record Tls(
            @Nullable String version,
            @Nullable String cipher,
            List<String> certificates,
            List<List<String>> verifiedChains) {}

    /**
     * The credentials that a client presented, none of them verified by the server. {@code toString()} omits secrets.
     *
     * @param username name of a user, null if absent
     * @param password password, null if absent
     * @param token token, null if absent
     * @param jwt user JWT, null if absent
     * @param nkey public NKey; only {@link #provenNkey} proves that the client holds its seed
     * @param signature the nonce signed with the NKey, null if absent
     * @param nonce the nonce that the server sent for signing, null if nothing was signed
     */
    public record Credentials(
            @Nullable String username,
            @Nullable String password,
            @Nullable String token,
            @Nullable String jwt,
            @Nullable String nkey,
            @Nullable String signature,
            @Nullable String nonce) {

        /** Returns the client's public NKey if its signature proves that it holds the seed; null otherwise. */
        public @Nullable String provenNkey() {
            return nkey != null && signature != null && nonce != null && NkeySignature.isValid(nkey, nonce, signature)
                    ? nkey
                    : null;
        }

        @Override
        public String toString() {
            return "Credentials[username=" + username + ", nkey=" + nkey + ", with" + secrets() + "]";
        }

        private String secrets() {
            String kinds = (password == null ? "" : " password")
                    + (token == null ? "" : " token")
                    + (jwt == null ? "" : " JWT")
                    + (signature == null ? "" : " signature");
            return kinds.isEmpty() ? "out secrets" : kinds;
        }
    }
}
