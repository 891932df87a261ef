package dev.natsbroker.broker.auth;

import org.jspecify.annotations.Nullable;

/** The configured user that a peer claims to be, and the proof that it must present. Immutable. */
public final class ClaimedUser {
    private final Credentials credentials;
    private final @Nullable UserIdentity identity;
    private final @Nullable Password secret;
    private final @Nullable String offered;

    private ClaimedUser(
            Credentials credentials,
            @Nullable UserIdentity identity,
            @Nullable Password secret,
            @Nullable String offered) {
        this.credentials = credentials;
        this.identity = identity;
        this.secret = secret;
        this.offered = offered;
    }

    /** A claim that matches no rule of the port. */
    static ClaimedUser toNobody(Credentials credentials) {
        return new ClaimedUser(credentials, null, null, null);
    }

    static ClaimedUser withoutProof(Credentials credentials, UserIdentity identity) {
        return new ClaimedUser(credentials, identity.provenBy(LoginProof.NONE), null, null);
    }

    static ClaimedUser byPassword(Credentials credentials, ConfiguredUser user) {
        return new ClaimedUser(credentials, user.identity(), user.password(), credentials.pass());
    }

    static ClaimedUser byToken(Credentials credentials, ConfiguredUser holder) {
        return new ClaimedUser(
                credentials,
                holder.identity().named(credentials.displayName()),
                holder.password(),
                credentials.token());
    }

    static ClaimedUser bySignature(Credentials credentials, ConfiguredUser user) {
        return new ClaimedUser(credentials, user.identity(), null, null);
    }

    /** The peer's credentials, with the user that its certificate or the {@code no_auth_user} maps to. */
    public Credentials credentials() {
        return credentials;
    }

    /** The peer's identity if it proves the claim; null if there is no such user. */
    public @Nullable UserIdentity identity() {
        return identity;
    }

    /** Whether {@link #check} is so expensive that it must be kept off the event loops. */
    boolean isExpensive() {
        return secret != null
                ? secret.isExpensive()
                : identity != null && identity.proof() instanceof LoginProof.Signature;
    }

    /** Checks the password, token or signature. */
    public AuthResult check() {
        return identity != null && isProven(identity.proof())
                ? new AuthResult.Accepted(identity)
                : credentials.rejected();
    }

    private boolean isProven(LoginProof required) {
        if (required instanceof LoginProof.Signature signature) {
            return credentials.isSignedBy(signature.nkey());
        }
        return secret != null ? secret.matches(offered) : required instanceof LoginProof.None;
    }

    /** Checks the claim against the proof that the peer gave {@code earlier}. */
    public AuthResult checkAgainst(LoginProof earlier) {
        return identity != null
                        && (identity.proof() instanceof LoginProof.None
                                || identity.proof().equals(earlier))
                ? new AuthResult.Accepted(identity)
                : credentials.rejected();
    }
}
