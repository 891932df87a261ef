package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.message.SignedUser;
import dev.natsbroker.broker.message.VerifiedUser;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The identity of an admitted connection, with its permissions and limits.
 *
 * @param name the name in monitoring: the user name, the public NKey, {@code [REDACTED]} for a token, or null
 * @param permissions the permissions; null for no restriction
 * @param limits the user's limits and expiry, in addition to the limits of its account
 * @param proof the proof with which it authenticated
 * @param proxyRequired whether a trusted proxy has to sign for the connection
 * @param proxy the public key of the trusted proxy that has signed; null if none has
 * @param signed the claims of the user's JWT; null for a configured user
 * @param verified the user as rate limits and the verified sender identify it
 */
public record UserIdentity(
        @Nullable String name,
        String accountName,
        @Nullable Permissions permissions,
        UserLimits limits,
        LoginProof proof,
        boolean proxyRequired,
        @Nullable String proxy,
        @Nullable SignedUser signed,
        VerifiedUser verified) {
    static final String REDACTED = "[REDACTED]";
    static final String TOKEN_LABEL = "Token \"" + REDACTED + "\"";

    /** A user that needs no proxy and has no JWT. */
    public static UserIdentity of(
            @Nullable String name,
            String accountName,
            @Nullable Permissions permissions,
            UserLimits limits,
            LoginProof proof) {
        return new UserIdentity(
                name,
                accountName,
                permissions,
                limits,
                proof,
                false,
                null,
                null,
                new VerifiedUser(name == null || name.equals(REDACTED) ? "" : name, List.of()));
    }

    /** The user's label in log lines: {@code User "b"}, {@code Nkey "U…"}, {@code Token "[REDACTED]"}, {@code User "N/A"}. */
    public String logName() {
        if (name == null) {
            return "User \"N/A\"";
        }
        if (proof instanceof LoginProof.Signature || proof instanceof LoginProof.Jwt) {
            return "Nkey " + Subjects.quote(name);
        }
        return name.equals(REDACTED) ? TOKEN_LABEL : "User " + Subjects.quote(name);
    }

    /** Returns a copy with the given name. */
    public UserIdentity named(@Nullable String newName) {
        return new UserIdentity(
                newName, accountName, permissions, limits, proof, proxyRequired, proxy, signed, verified);
    }

    /** Returns a copy with the name (empty for none) and the tags that a JWT grants. */
    public UserIdentity verifiedAs(String grantedName, List<String> tags) {
        return new UserIdentity(
                name,
                accountName,
                permissions,
                limits,
                proof,
                proxyRequired,
                proxy,
                signed,
                new VerifiedUser(grantedName, tags));
    }

    /** Returns a copy with the given permissions; null for no restriction. */
    public UserIdentity withPermissions(@Nullable Permissions newPermissions) {
        return new UserIdentity(
                name, accountName, newPermissions, limits, proof, proxyRequired, proxy, signed, verified);
    }

    /** Returns a copy that requires a trusted proxy if {@code isRequired}. An existing requirement is never removed. */
    public UserIdentity requiringProxy(boolean isRequired) {
        return new UserIdentity(
                name, accountName, permissions, limits, proof, proxyRequired || isRequired, proxy, signed, verified);
    }

    /** Returns a copy with the claims of the user's JWT. */
    public UserIdentity signedAs(@Nullable SignedUser user) {
        return new UserIdentity(name, accountName, permissions, limits, proof, proxyRequired, proxy, user, verified);
    }

    /** Returns a copy that expires with its account, in seconds since 1970; 0 for never. For users without their own expiry. */
    public UserIdentity endingWithAccount(long expiresSeconds) {
        UserLimits ending =
                new UserLimits(limits.maxSubscriptions(), limits.maxPayload(), expiresSeconds, true, limits.rate());
        return new UserIdentity(name, accountName, permissions, ending, proof, proxyRequired, proxy, signed, verified);
    }

    UserIdentity provenBy(LoginProof newProof) {
        return new UserIdentity(
                name, accountName, permissions, limits, newProof, proxyRequired, proxy, signed, verified);
    }

    UserIdentity through(@Nullable String signingProxy) {
        return new UserIdentity(
                name, accountName, permissions, limits, proof, proxyRequired, signingProxy, signed, verified);
    }

    /** Omits the JWT. */
    @Override
    public String toString() {
        return "UserIdentity[" + logName() + ", account=" + accountName + "]";
    }
}
