package dev.natsbroker.spring.callout;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A server asks whether a client may connect.
 *
 * @param server who asks; it has signed the request
 * @param client who wants to connect
 * @param credentials what the client has sent to prove who it is
 * @param tls the client's TLS connection; null without TLS, and from servers that do not tell
 * @param userKey public NKey that the server has made for this login; the answer is about it
 * @param issuer public NKey that the server's configuration names as the issuer of answers
 * @param expires when the client will have given up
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
     * A server.
     *
     * @param id its public NKey
     * @param name its name
     * @param host the address that it listens on
     * @param version the version of nats-server that it is, or is compatible with
     * @param cluster name of its cluster, null without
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
     * A client.
     *
     * @param host the address that it connects from
     * @param id its number on the server, as in monitoring and logs
     * @param name the name that it gives itself, null without
     * @param kind {@code Client}, or {@code Leafnode} for a server
     * @param type {@code nats}, {@code websocket} or {@code mqtt}; null for a leaf node
     * @param language what its library is written in, null if it does not tell
     * @param version version of its library, null if it does not tell
     */
    public record Client(
            String host,
            long id,
            @Nullable String name,
            @Nullable String kind,
            @Nullable String type,
            @Nullable String language,
            @Nullable String version) {}

    /**
     * The client's TLS connection.
     *
     * @param version such as {@code 1.3}
     * @param cipher name of the cipher suite
     * @param certificates what the client has shown, in PEM, if the server has not verified it
     * @param verifiedChains what the server has verified, in PEM; each chain begins with the client's own certificate
     */
    public record Tls(
            @Nullable String version,
            @Nullable String cipher,
            List<String> certificates,
            List<List<String>> verifiedChains) {}

    /**
     * What a client has sent, none of it checked by the server. Its text leaves out secrets.
     *
     * @param username name of a user, null without
     * @param password password, null without
     * @param token token, null without
     * @param jwt user JWT, null without
     * @param nkey public NKey; only {@link #provenNkey} tells whether the client has its seed
     * @param signature the nonce signed with the NKey, null without
     * @param nonce what the server had sent to be signed, null if nothing was signed
     */
    public record Credentials(
            @Nullable String username,
            @Nullable String password,
            @Nullable String token,
            @Nullable String jwt,
            @Nullable String nkey,
            @Nullable String signature,
            @Nullable String nonce) {

        /** The public NKey of the client if it has the seed, as its signature proves; null otherwise. */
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
