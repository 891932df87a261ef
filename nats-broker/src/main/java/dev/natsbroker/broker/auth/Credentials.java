package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a peer said of itself in CONNECT, and what the server knows of its connection. Empty texts count as absent.
 *
 * @param user user name
 * @param pass password
 * @param token token
 * @param nkey public NKey
 * @param sig signature of the nonce
 * @param jwt user JWT
 * @param proxySig signature of the nonce by a proxy
 * @param nonce the nonce that INFO showed; null if it showed none
 * @param type kind of the connection
 * @param certs the certificates that TLS has verified, the peer's own first; empty if the port asks for none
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

    /** The same where the connection does not matter. */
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

    /** Whether there is nothing that could name or prove a user. */
    boolean isAnonymous() {
        return nkey == null && namesNoUser();
    }

    /** Whether there is nothing but perhaps an NKey. */
    boolean namesNoUser() {
        return user == null && pass == null && token == null;
    }

    /** Whether another server has sent them. */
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

    /** The client as log lines name it, for example {@code User "b"}; null if it said no name. */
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

    /** Whether the peer has signed the nonce with the key of this user. Takes a part of a millisecond. */
    public boolean isSignedBy(String userKey) {
        return NKey.isPublicKey(NKey.Type.USER, userKey) && signsNonce(sig, userKey);
    }

    /** The same for the signature of a proxy. */
    boolean isProxySignedBy(String proxyKey) {
        return signsNonce(proxySig, proxyKey);
    }

    private boolean signsNonce(@Nullable String encoded, String publicKey) {
        byte[] signature = encoded == null ? null : NKey.decodeSignature(encoded);
        return signature != null
                && nonce != null
                && NKey.ofPublicKey(publicKey).verify(nonce.getBytes(StandardCharsets.UTF_8), signature);
    }

    /** The answer to credentials that are wrong or missing. */
    AuthResult rejected() {
        String label = label();
        return new AuthResult.Rejected(label == null ? ERROR : ERROR + " - " + label);
    }

    AuthResult rejected(String why, AuthResult.Refusal refusal) {
        String label = label();
        return new AuthResult.Rejected(ERROR + " - " + (label == null ? why : label + " - " + why), refusal);
    }

    /** The same of the user whom a certificate or the {@code no_auth_user} stands for. */
    Credentials as(String newUser, @Nullable String newPass) {
        return new Credentials(newUser, newPass, token, nkey, sig, jwt, proxySig, nonce, type, certs, client);
    }

    Credentials withNkey(String newNkey) {
        return new Credentials(user, pass, token, newNkey, sig, jwt, proxySig, nonce, type, certs, client);
    }

    /** The same with a user JWT. */
    public Credentials withJwt(String newJwt) {
        return new Credentials(user, pass, token, nkey, sig, newJwt, proxySig, nonce, type, certs, client);
    }

    private static @Nullable String presence(@Nullable String text) {
        return text == null || text.isEmpty() ? null : text;
    }

    /** Leaves the secrets out. */
    @Override
    public String toString() {
        return "Credentials[" + label() + ", type=" + type + "]";
    }
}
