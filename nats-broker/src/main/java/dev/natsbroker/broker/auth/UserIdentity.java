package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.message.SignedUser;
import dev.natsbroker.broker.subject.Subjects;
import org.jspecify.annotations.Nullable;

/**
 * Who an admitted connection is, with everything that holds for it.
 *
 * @param name what monitoring shows: the user name, the public NKey, {@code [REDACTED]} for a token, or null
 * @param permissions what it may do; null for no restriction
 * @param limits what applies beside the limits of its account, its expiry included
 * @param proof why it was admitted
 * @param proxyRequired whether a trusted proxy has to sign for the connection
 * @param proxy the public key of the trusted proxy that has signed; null if none has
 * @param signed what the user's JWT says; null for a configured user
 */
public record UserIdentity(
        @Nullable String name,
        String accountName,
        @Nullable Permissions permissions,
        UserLimits limits,
        LoginProof proof,
        boolean proxyRequired,
        @Nullable String proxy,
        @Nullable SignedUser signed) {
    static final String REDACTED = "[REDACTED]";
    static final String TOKEN_LABEL = "Token \"" + REDACTED + "\"";

    /** A user that needs no proxy and has no JWT. */
    public static UserIdentity of(
            @Nullable String name,
            String accountName,
            @Nullable Permissions permissions,
            UserLimits limits,
            LoginProof proof) {
        return new UserIdentity(name, accountName, permissions, limits, proof, false, null, null);
    }

    /** The user as log lines name it: {@code User "b"}, {@code Nkey "U…"}, {@code Token "[REDACTED]"}, {@code User "N/A"}. */
    public String logName() {
        if (name == null) {
            return "User \"N/A\"";
        }
        if (proof instanceof LoginProof.Signature || proof instanceof LoginProof.Jwt) {
            return "Nkey " + Subjects.quote(name);
        }
        return name.equals(REDACTED) ? TOKEN_LABEL : "User " + Subjects.quote(name);
    }

    /** The same under another name. */
    public UserIdentity named(@Nullable String newName) {
        return new UserIdentity(newName, accountName, permissions, limits, proof, proxyRequired, proxy, signed);
    }

    /** The same with other permissions; null for no restriction. */
    public UserIdentity withPermissions(@Nullable Permissions newPermissions) {
        return new UserIdentity(name, accountName, newPermissions, limits, proof, proxyRequired, proxy, signed);
    }

    /** The same, but a trusted proxy has to sign if {@code isRequired}. A requirement is never taken back. */
    public UserIdentity requiringProxy(boolean isRequired) {
        return new UserIdentity(
                name, accountName, permissions, limits, proof, proxyRequired || isRequired, proxy, signed);
    }

    /** The same with what its JWT says. */
    public UserIdentity signedAs(@Nullable SignedUser user) {
        return new UserIdentity(name, accountName, permissions, limits, proof, proxyRequired, proxy, user);
    }

    /** The same until its account expires, in seconds since 1970; 0 for never. For users without an expiry of their own. */
    public UserIdentity endingWithAccount(long expiresSeconds) {
        UserLimits ending = new UserLimits(limits.maxSubscriptions(), limits.maxPayload(), expiresSeconds, true);
        return new UserIdentity(name, accountName, permissions, ending, proof, proxyRequired, proxy, signed);
    }

    UserIdentity provenBy(LoginProof newProof) {
        return new UserIdentity(name, accountName, permissions, limits, newProof, proxyRequired, proxy, signed);
    }

    UserIdentity through(@Nullable String signingProxy) {
        return new UserIdentity(name, accountName, permissions, limits, proof, proxyRequired, signingProxy, signed);
    }

    /** Leaves the JWT out. */
    @Override
    public String toString() {
        return "UserIdentity[" + logName() + ", account=" + accountName + "]";
    }
}
