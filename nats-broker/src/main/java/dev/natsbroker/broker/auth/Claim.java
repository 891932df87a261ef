package dev.natsbroker.broker.auth;

import org.jspecify.annotations.Nullable;

/** Which configured user a peer claims to be, and what it has to show for that. Immutable. */
public final class Claim {
    private final Credentials credentials;
    private final @Nullable UserIdentity identity;
    private final @Nullable Password secret;
    private final @Nullable String offered;

    private Claim(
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
    static Claim toNobody(Credentials credentials) {
        return new Claim(credentials, null, null, null);
    }

    static Claim withoutProof(Credentials credentials, UserIdentity identity) {
        return new Claim(credentials, identity.provenBy(Proof.NONE), null, null);
    }

    static Claim byPassword(Credentials credentials, ConfiguredUser user) {
        return new Claim(credentials, user.identity(), user.password(), credentials.pass());
    }

    static Claim byToken(Credentials credentials, ConfiguredUser holder) {
        return new Claim(
                credentials,
                holder.identity().named(credentials.displayName()),
                holder.password(),
                credentials.token());
    }

    static Claim bySignature(Credentials credentials, ConfiguredUser user) {
        return new Claim(credentials, user.identity(), null, null);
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
        return secret != null ? secret.isExpensive() : identity != null && identity.proof() instanceof Proof.Signature;
    }

    /** Checks the password, token or signature. */
    public AuthResult check() {
        return identity != null && isProven(identity.proof())
                ? new AuthResult.Accepted(identity)
                : credentials.rejected();
    }

    private boolean isProven(Proof required) {
        if (required instanceof Proof.Signature signature) {
            return credentials.isSignedBy(signature.nkey());
        }
        return secret != null ? secret.matches(offered) : required instanceof Proof.None;
    }

    /** The same for a peer that has given the proof {@code earlier}. */
    public AuthResult checkAgainst(Proof earlier) {
        return identity != null
                        && (identity.proof() instanceof Proof.None
                                || identity.proof().equals(earlier))
                ? new AuthResult.Accepted(identity)
                : credentials.rejected();
    }
}
