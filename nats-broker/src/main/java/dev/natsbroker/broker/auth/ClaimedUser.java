package dev.natsbroker.broker.auth;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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

    /** The account in whose turns the claim is checked. */
    public String account() {
        return identity == null ? LoginChecks.NO_ACCOUNT : identity.accountName();
    }

    /** Checks the password, token or signature. Does not block. */
    public CompletionStage<AuthResult> check(LoginChecks checks, LoginAttempt attempt) {
        UserIdentity user = identity;
        return user == null
                ? CompletableFuture.completedFuture(credentials.rejected())
                : proves(user.proof(), checks, attempt)
                        .thenApply(isProven -> isProven ? new AuthResult.Accepted(user) : credentials.rejected());
    }

    private CompletionStage<Boolean> proves(LoginProof required, LoginChecks checks, LoginAttempt attempt) {
        return switch (required) {
            case LoginProof.Signature signature ->
                CompletableFuture.supplyAsync(
                        () -> credentials.isSignedBy(signature.nkey()), checks.signaturesOf(account(), attempt));
            case LoginProof.None _ -> matchesSecret(true, checks, attempt);
            case LoginProof.Secret _, LoginProof.Jwt _, LoginProof.Callout _ -> matchesSecret(false, checks, attempt);
        };
    }

    private CompletionStage<Boolean> matchesSecret(boolean withoutSecret, LoginChecks checks, LoginAttempt attempt) {
        return secret == null
                ? CompletableFuture.completedFuture(withoutSecret)
                : checks.passwords()
                        .matches(
                                secret, offered, account(), credentials.client().address(), attempt);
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
