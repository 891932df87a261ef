package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.AuthResult;
import dev.natsbroker.broker.auth.Authenticator;
import dev.natsbroker.broker.auth.Credentials;
import dev.natsbroker.broker.auth.LoginAttempt;
import dev.natsbroker.broker.auth.LoginChecks;
import dev.natsbroker.broker.auth.LoginProof;
import dev.natsbroker.broker.auth.LoginRequirements;
import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.auth.UserIdentity;
import dev.natsbroker.broker.message.UserGrant;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates users whose JWT is signed by an account that a trusted operator has signed. An account may have an auth callout that decides
 * their identity. Immutable.
 */
public final class TokenAuthenticator implements Authenticator {
    private final TokenUsers users;
    private final OperatorMode mode;
    private final AllowedAlgorithms algorithms;
    private final @Nullable String sentinel;
    private final @Nullable CalloutServer server;
    private final @Nullable Callouts callouts;
    private final @Nullable AccountResolver finder;
    private final LoginChecks checks;

    /**
     * @param server sends the auth callout requests of accounts; null when options are only checked
     * @param finder looks up accounts that {@code mode} lacks; null if there is no resolver
     */
    public TokenAuthenticator(
            OperatorMode mode,
            BrokerClock clock,
            @Nullable CalloutServer server,
            @Nullable AccountResolver finder,
            LoginChecks checks) {
        this.users = new TokenUsers(mode.accounts(), mode::welcomes, clock);
        this.mode = mode;
        this.algorithms = AllowedAlgorithms.of(mode.options());
        this.sentinel = mode.options().authorization().operator().defaultSentinel();
        this.server = server;
        this.callouts = server == null ? null : new Callouts(server, mode.options());
        this.finder = finder;
        this.checks = checks;
    }

    @Override
    public boolean hasRemoved(String account, String verifiedName, long admittedSeconds) {
        TrustedAccount trusted = mode.accounts().get(account);
        return trusted != null && trusted.hasRevoked(verifiedName, admittedSeconds);
    }

    @Override
    public @Nullable Permissions permissionsOf(String account, String verifiedName, @Nullable UserGrant grant) {
        TrustedAccount trusted = mode.accounts().get(account);
        return trusted == null || grant == null ? null : TokenUsers.permissionsOf(grant, trusted);
    }

    @Override
    public List<String> accountsOf(UserIdentity user) {
        return user.proof() instanceof LoginProof.Callout callout && callout.presented() != null
                ? List.of(
                        user.accountName(),
                        TokenUsers.accountNamedBy(Token.readAgain(callout.presented(), Token.Kind.USER)))
                : List.of(user.accountName());
    }

    /** The accounts that it knows. */
    public OperatorMode mode() {
        return mode;
    }

    /** Whether users of the account can authenticate without an account lookup. */
    boolean knowsAccount(String publicKey) {
        return users.knowsAccount(publicKey);
    }

    @Override
    public LoginRequirements requirements() {
        return new LoginRequirements(
                true, true, false, false, server == null ? null : server.xkey().publicKey());
    }

    @Override
    public CompletionStage<AuthResult> authenticate(Credentials credentials, LoginAttempt attempt) {
        Executor slow = checks.signaturesOf(delegatingAccount(credentials), attempt);
        return CompletableFuture.supplyAsync(() -> decide(orSentinel(PasswordJwt.apply(credentials)), slow), slow)
                .thenCompose(Function.identity());
    }

    /** {@inheritDoc} The JWT is not verified yet, so invented accounts must not get turns of their own. */
    @Override
    public String delegatingAccount(Credentials credentials) {
        String text = orSentinel(PasswordJwt.apply(credentials)).jwt();
        if (text == null) {
            return LoginChecks.NO_ACCOUNT;
        }
        try {
            String account = TokenUsers.accountNamedBy(Token.readAgain(text, Token.Kind.USER));
            return users.knowsAccount(account) ? account : LoginChecks.NO_ACCOUNT;
        } catch (RuntimeException reportedByItsCheck) {
            return LoginChecks.NO_ACCOUNT;
        }
    }

    private Credentials orSentinel(Credentials credentials) {
        return credentials.jwt() == null && sentinel != null ? credentials.withJwt(sentinel) : credentials;
    }

    private CompletionStage<AuthResult> decide(Credentials credentials, Executor slow) {
        String text = credentials.jwt();
        if (text == null) {
            return CompletableFuture.completedFuture(new AuthResult.Rejected("authentication error - no user JWT"));
        }
        return unlessInvalid(() -> {
            Token user = algorithms.require(Token.read(text, Token.Kind.USER));
            return whenAccountIsKnown(user, slow, next -> next.admit(user, text, credentials, slow));
        });
    }

    private static CompletionStage<AuthResult> unlessInvalid(Supplier<CompletionStage<AuthResult>> decision) {
        try {
            return decision.get();
        } catch (InvalidTokenException | IllegalArgumentException e) {
            AuthResult.Rejection rejection = e instanceof InvalidTokenException invalid
                    ? invalid.rejectionOr(AuthResult.Rejection.CREDENTIALS)
                    : AuthResult.Rejection.CREDENTIALS;
            return CompletableFuture.completedFuture(
                    new AuthResult.Rejected("authentication error - user JWT not valid: " + e.getMessage(), rejection));
        }
    }

    /** Has the user's account looked up if it is new. {@code decision} runs in any case, with the authenticator that is current afterwards. */
    private CompletionStage<AuthResult> whenAccountIsKnown(
            Token user, Executor slow, Function<TokenAuthenticator, CompletionStage<AuthResult>> decision) {
        String account = TokenUsers.accountNamedBy(user);
        return finder == null || users.knowsAccount(account) || !mode.welcomes(account)
                ? decision.apply(this)
                : finder.find(account, this).thenComposeAsync(next -> unlessInvalid(() -> decision.apply(next)), slow);
    }

    private CompletionStage<AuthResult> admit(Token user, String text, Credentials credentials, Executor slow) {
        TrustedAccount account = accountOfNew(user);
        LoginProof.Jwt proof = new LoginProof.Jwt(text, credentials.isSignedBy(user.subject()));
        requireProof(user, account, proof);
        UserIdentity identity = users.identity(user, account, credentials, proof);
        if (finder != null) {
            finder.noteLogin(account);
        }
        Callouts.Service service = account.serviceFor(user.subject());
        return callouts == null || service == null
                ? CompletableFuture.completedFuture(new AuthResult.Accepted(identity))
                : callouts.ask(
                        service,
                        credentials,
                        identity,
                        slow,
                        answer -> whenAccountIsKnown(
                                answer.user(),
                                slow,
                                next -> CompletableFuture.completedFuture(new AuthResult.Accepted(
                                        next.decided(answer, account, credentials, identity)))));
    }

    /**
     * The identity that the auth callout of {@code asked} has granted to {@code entry}: a user of that account, or of one of its allowed
     * accounts.
     */
    private UserIdentity decided(
            Callouts.Answer answer, TrustedAccount asked, Credentials credentials, UserIdentity entry) {
        if (!answer.isSealed() && !asked.owns(answer.envelope().issuer())) {
            throw new InvalidTokenException("the response is not from the account");
        }
        Token user = answer.user();
        TrustedAccount account = accountOfNew(user);
        requireMaySend(asked, account);
        LoginProof proof = new LoginProof.Callout(answer.text(), ((LoginProof.Jwt) entry.proof()).text(), "");
        UserIdentity identity = users.identity(user, account, credentials, proof);
        return succeeding(entry, identity).named(answer.nameOr(credentials));
    }

    /** The account of a user who logs in. Unlike a connected one, it needs an operator that has not expired. */
    private TrustedAccount accountOfNew(Token user) {
        TrustedAccount account = users.accountOf(user);
        String problem = mode.operators()
                .problemOf(account.token().issuer(), users.clock().now().getEpochSecond());
        if (problem != null) {
            throw new InvalidTokenException(problem);
        }
        return account;
    }

    private static void requireMaySend(TrustedAccount asked, TrustedAccount target) {
        if (!target.key().equals(asked.key()) && !asked.maySendTo(target.key())) {
            throw new InvalidTokenException("the account may not place clients in " + target.key());
        }
    }

    /** As in nats-server, a user granted by an auth callout keeps the proxy requirement of the presented JWT. */
    private static UserIdentity succeeding(UserIdentity before, UserIdentity user) {
        return user.requiringProxy(before.proxyRequired());
    }

    @Override
    public CompletionStage<AuthResult> reauthenticate(Credentials credentials, UserIdentity known) {
        return unlessInvalid(() -> CompletableFuture.completedFuture(recheck(credentials, known)));
    }

    private AuthResult recheck(Credentials credentials, UserIdentity known) {
        LoginProof proof = known.proof();
        String text = switch (proof) {
            case LoginProof.Jwt jwt -> jwt.text();
            case LoginProof.Callout callout -> callout.jwt();
            case LoginProof.None _, LoginProof.Secret _, LoginProof.Signature _ -> null;
        };
        if (text == null) {
            return new AuthResult.Rejected("authentication error - no user JWT");
        }
        Token user = algorithms.require(Token.readAgain(text, Token.Kind.USER));
        TrustedAccount named = mode.accounts().get(known.accountName());
        if (named == null || !users.knowsAccount(named.key())) {
            return new AuthResult.Rejected("its account has ended", AuthResult.Rejection.ACCOUNT_ENDED);
        }
        if (named.hasRevoked(user)) {
            return new AuthResult.Rejected("its account has revoked it", AuthResult.Rejection.REVOKED);
        }
        TrustedAccount account = users.accountOf(user);
        requireProof(user, account, proof);
        if (proof instanceof LoginProof.Callout callout && callout.presented() != null) {
            requireStillSent(algorithms.require(Token.readAgain(callout.presented(), Token.Kind.USER)), account);
        }
        UserIdentity identity =
                users.identity(user, account, credentials, proof).named(known.name());
        return new AuthResult.Accepted(proof instanceof LoginProof.Callout ? succeeding(known, identity) : identity);
    }

    /** The account whose auth callout has admitted a peer must still accept the JWT that was presented, which may have expired since. */
    private void requireStillSent(Token presented, TrustedAccount target) {
        TrustedAccount asked = mode.accounts().get(TokenUsers.accountNamedBy(presented));
        if (asked == null || !asked.signsUsersWith(presented.issuer()) || asked.hasRevoked(presented)) {
            throw new InvalidTokenException("the account of its auth callout no longer accepts it");
        }
        requireMaySend(asked, target);
    }

    /** Only the owner of the user's key can sign the nonce; a bearer need not be the owner. */
    private static void requireProof(Token user, TrustedAccount account, LoginProof proof) {
        if (TokenUsers.isBearer(user, account)) {
            if (!account.allowsBearers()) {
                throw new InvalidTokenException("its account allows no bearer tokens");
            }
        } else if (proof instanceof LoginProof.Jwt jwt && !jwt.isNonceSigned()) {
            throw new InvalidTokenException("the client has not signed the nonce");
        }
    }
}
