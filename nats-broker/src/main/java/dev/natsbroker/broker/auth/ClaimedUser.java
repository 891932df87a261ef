package dev.natsbroker.broker.auth;

import org.jspecify.annotations.Nullable;

/** Which configured user a peer claims to be, and what it has to show for that. Immutable. */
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

    /** No rule of the port fits. */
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

    /** The peer's credentials, with the user that its certificate or the {@code no_auth_user} stands for. */
    public Credentials credentials() {
        return credentials;
    }

    /** Who the peer is if it proves the claim; null if there is no such user. */
    public @Nullable UserIdentity identity() {
        return identity;
    }

    /** Whether {@link #check} takes so long that it must be kept off the event loops. */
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

    /** The same for a peer that has given the proof {@code earlier}. */
    public AuthResult checkAgainst(LoginProof earlier) {
        return identity != null
                        && (identity.proof() instanceof LoginProof.None
                                || identity.proof().equals(earlier))
                ? new AuthResult.Accepted(identity)
                : credentials.rejected();
    }
}
