package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.subject.Subjects;
import dev.natsbroker.broker.text.PostQuantumKeys;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The credentials from a peer's CONNECT, and the server's details of its connection. Empty strings count as absent.
 *
 * @param user user name
 * @param pass password
 * @param token token
 * @param nkey public NKey
 * @param sig signature of the nonce
 * @param jwt user JWT
 * @param proxySig signature of the nonce by a proxy
 * @param nonce the nonce sent in INFO; null if none was sent
 * @param type kind of the connection
 * @param certs the certificates that TLS has verified, the peer's own first; empty if the port requests none
 * @param client its connection
 */
public record Credentials(
        @Nullable String user,
        @Nullable String pass,
        @Nullable String token,
        @Nullable String nkey,
        @Nullable String sig,
        @Nullable String jwt,
        @Nullable String proxySig,
        @Nullable String nonce,
        ConnectionType type,
        List<X509Certificate> certs,
        ClientDetails client) {
    private static final String ERROR = "authentication error";

    public Credentials {
        user = presence(user);
        pass = presence(pass);
        token = presence(token);
        nkey = presence(nkey);
        sig = presence(sig);
        jwt = presence(jwt);
        proxySig = presence(proxySig);
        certs = List.copyOf(certs);
    }

    /** Creates credentials without connection details. */
    public Credentials(
            @Nullable String user,
            @Nullable String pass,
            @Nullable String token,
            @Nullable String nkey,
            @Nullable String sig,
            @Nullable String jwt,
            @Nullable String proxySig,
            @Nullable String nonce,
            ConnectionType type,
            List<X509Certificate> certs) {
        this(user, pass, token, nkey, sig, jwt, proxySig, nonce, type, certs, ClientDetails.UNKNOWN);
    }

    /** Whether no field identifies or authenticates a user. */
    boolean isAnonymous() {
        return nkey == null && namesNoUser();
    }

    /** Whether there are no credentials, except possibly an NKey. */
    boolean namesNoUser() {
        return user == null && pass == null && token == null;
    }

    /** Whether the credentials come from a leaf node. */
    public boolean isOfLeafNode() {
        return type == ConnectionType.LEAFNODE || type == ConnectionType.LEAFNODE_WS;
    }

    /** The name that monitoring shows for the client; null for none. */
    public @Nullable String displayName() {
        if (nkey != null) {
            return nkey;
        }
        return user == null && token != null ? UserIdentity.REDACTED : user;
    }

    /** The client's label in log lines, for example {@code User "b"}; null if it sent no name. */
    @Nullable
    String label() {
        if (nkey != null) {
            return "Nkey " + Subjects.quote(nkey);
        }
        if (user != null) {
            return "User " + Subjects.quote(user);
        }
        return token == null ? null : UserIdentity.TOKEN_LABEL;
    }

    /** Whether the peer has signed the nonce with the key of this user. Takes a fraction of a millisecond. */
    public boolean isSignedBy(String userKey) {
        return NKey.isPublicKey(NKey.Type.USER, userKey) && signsNonce(sig, userKey);
    }

    /** Whether a proxy has signed the nonce with this key. */
    boolean isProxySignedBy(String proxyKey) {
        return signsNonce(proxySig, proxyKey);
    }

    private boolean signsNonce(@Nullable String encoded, String publicKey) {
        byte[] signature = encoded == null ? null : NKey.decodeSignature(encoded);
        return signature != null
                && nonce != null
                && NKey.ofPublicKey(publicKey).verify(nonce.getBytes(StandardCharsets.UTF_8), signature);
    }

    /** The result for wrong or missing credentials. */
    AuthResult rejected() {
        if (nkey != null && PostQuantumKeys.isKey(nkey)) {
            return new AuthResult.Rejected(ERROR + " - " + PostQuantumKeys.REFUSAL);
        }
        String label = label();
        return new AuthResult.Rejected(label == null ? ERROR : ERROR + " - " + label);
    }

    AuthResult.Rejected rejected(String why, AuthResult.Rejection rejection) {
        String label = label();
        return new AuthResult.Rejected(ERROR + " - " + (label == null ? why : label + " - " + why), rejection);
    }

    /** Returns a copy for the user that a certificate or the {@code no_auth_user} maps to. */
    Credentials as(String newUser, @Nullable String newPass) {
        return new Credentials(newUser, newPass, token, nkey, sig, jwt, proxySig, nonce, type, certs, client);
    }

    /** MQTT has no field for a token, so its password counts as one. */
    Credentials withMqttToken() {
        return type.isMqtt() && token == null
                ? new Credentials(user, pass, pass, nkey, sig, jwt, proxySig, nonce, type, certs, client)
                : this;
    }

    Credentials withNkey(String newNkey) {
        return new Credentials(user, pass, token, newNkey, sig, jwt, proxySig, nonce, type, certs, client);
    }

    /** Returns a copy with the given user JWT. */
    public Credentials withJwt(String newJwt) {
        return new Credentials(user, pass, token, nkey, sig, newJwt, proxySig, nonce, type, certs, client);
    }

    private static @Nullable String presence(@Nullable String text) {
        return text == null || text.isEmpty() ? null : text;
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "Credentials[" + label() + ", type=" + type + "]";
    }
}
