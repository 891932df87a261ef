package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.AuthResult;
import dev.natsbroker.broker.auth.Authenticator;
import dev.natsbroker.broker.auth.Credentials;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.auth.UserIdentity;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets in users whose tokens an account has signed that a trusted operator vouches for. An account may have a service that decides who they
 * become. Immutable.
 */
public final class TokenAuthenticator implements Authenticator {
    private final TokenUsers users;
    private final OperatorMode mode;
    private final @Nullable String sentinel;
    private final @Nullable CalloutServer server;
    private final @Nullable Callouts callouts;
    private final @Nullable AccountFinder finder;
    private final Executor slow;

    /**
     * @param server asks the services of accounts; null for a mere check of options
     * @param finder looks up accounts that {@code mode} lacks; null if nobody does
     * @param slow checks signatures, which takes a part of a millisecond each
     */
    public TokenAuthenticator(
            OperatorMode mode,
            BrokerClock clock,
            @Nullable CalloutServer server,
            @Nullable AccountFinder finder,
            Executor slow) {
        this.users = new TokenUsers(mode.accounts(), mode::welcomes, clock);
        this.mode = mode;
        this.sentinel = mode.options().authorization().operator().defaultSentinel();
        this.server = server;
        this.callouts = server == null ? null : new Callouts(server, mode.options());
        this.finder = finder;
        this.slow = slow;
    }

    /** The accounts that it knows. */
    public OperatorMode mode() {
        return mode;
    }

    /** Whether users of the account can log in without a look elsewhere. */
    boolean knowsAccount(String publicKey) {
        return users.knowsAccount(publicKey);
    }

    @Override
    public boolean authRequired() {
        return true;
    }

    @Override
    public boolean nonceRequired() {
        return true;
    }

    @Override
    public boolean hidesAuthRequired() {
        return false;
    }

    @Override
    public @Nullable String xkey() {
        return server == null ? null : server.xkey().publicKey();
    }

    @Override
    public @Nullable UserIdentity anonymousIdentity() {
        return null;
    }

    @Override
    public CompletionStage<AuthResult> authenticate(Credentials credentials) {
        Credentials complete =
                credentials.jwt() == null && sentinel != null ? credentials.withJwt(sentinel) : credentials;
        return CompletableFuture.supplyAsync(() -> decide(complete), slow).thenCompose(Function.identity());
    }

    private CompletionStage<AuthResult> decide(Credentials credentials) {
        String text = credentials.jwt();
        if (text == null) {
            return CompletableFuture.completedFuture(new AuthResult.Rejected("authentication error - no user JWT"));
        }
        return unlessInvalid(() -> {
            Token user = Token.read(text, Token.Kind.USER);
            return whenAccountIsKnown(user, next -> next.admit(user, text, credentials));
        });
    }

    private static CompletionStage<AuthResult> unlessInvalid(Supplier<CompletionStage<AuthResult>> decision) {
        try {
            return decision.get();
        } catch (InvalidTokenException | IllegalArgumentException e) {
            return CompletableFuture.completedFuture(
                    new AuthResult.Rejected("authentication error - user JWT not valid: " + e.getMessage()));
        }
    }

    /** Has the user's account looked up if it is new. {@code decision} is made in any case, by the authenticator that knows it then. */
    private CompletionStage<AuthResult> whenAccountIsKnown(
            Token user, Function<TokenAuthenticator, CompletionStage<AuthResult>> decision) {
        String account = TokenUsers.accountNamedBy(user);
        return finder == null || users.knowsAccount(account) || !mode.welcomes(account)
                ? decision.apply(this)
                : finder.find(account, this).thenComposeAsync(next -> unlessInvalid(() -> decision.apply(next)), slow);
    }

    private CompletionStage<AuthResult> admit(Token user, String text, Credentials credentials) {
        TrustedAccount account = users.accountOf(user);
        requireProof(user, account, credentials);
        TokenUsers.requireAllowed(TokenUsers.claims(user, account), credentials);
        UserIdentity identity = users.identity(user, account, text);
        if (finder != null) {
            finder.noteLogin(account);
        }
        Callouts.Service service = account.serviceFor(user.subject());
        return callouts == null || service == null
                ? CompletableFuture.completedFuture(new AuthResult.Accepted(identity))
                : callouts.ask(
                        service,
                        credentials,
                        answer -> whenAccountIsKnown(
                                answer.user(),
                                next -> CompletableFuture.completedFuture(
                                        new AuthResult.Accepted(next.decided(answer, account, credentials)))));
    }

    /** Whom the service of {@code asked} has made of a client: a user of that account, or of one that it may send clients to. */
    private UserIdentity decided(Callouts.Answer answer, TrustedAccount asked, Credentials credentials) {
        if (!answer.isSealed() && !asked.owns(answer.envelope().issuer())) {
            throw new InvalidTokenException("the answer is not from the account");
        }
        Token user = answer.user();
        TrustedAccount account = users.accountOf(user);
        if (!account.key().equals(asked.key()) && !asked.maySendTo(account.key())) {
            throw new InvalidTokenException("the account may not send clients to " + account.key());
        }
        TokenUsers.requireAllowed(TokenUsers.claims(user, account), credentials);
        UserIdentity identity = users.identity(user, account, answer.text());
        return user.name().isEmpty() ? identity : identity.named(user.name());
    }

    @Override
    public @Nullable UserIdentity find(UserIdentity known) {
        String text = known.secret();
        if (text == null) {
            return null; // it was let in by a password
        }
        try {
            Token user = Token.readAgain(text, Token.Kind.USER);
            TrustedAccount account = users.accountOf(user);
            boolean isProven = account.allowsBearers() || !TokenUsers.isBearer(user, account);
            return isProven && account.key().equals(known.accountName())
                    ? users.identity(user, account, text).named(known.name())
                    : null;
        } catch (InvalidTokenException | IllegalArgumentException e) {
            return null;
        }
    }

    @Override
    public AuthResult.Refusal refusalOf(UserIdentity known) {
        String text = known.secret();
        if (text == null || known.signed() == null) {
            return AuthResult.Refusal.CREDENTIALS;
        }
        TrustedAccount account = mode.accounts().get(known.accountName());
        if (account == null || !users.knowsAccount(account.key())) {
            return AuthResult.Refusal.ACCOUNT_ENDED;
        }
        return account.hasRevoked(Token.readAgain(text, Token.Kind.USER))
                ? AuthResult.Refusal.REVOKED
                : AuthResult.Refusal.CREDENTIALS;
    }

    /** Only the owner of the user's key can sign the nonce; a bearer need not be the owner. */
    private static void requireProof(Token user, TrustedAccount account, Credentials credentials) {
        if (TokenUsers.isBearer(user, account)) {
            if (!account.allowsBearers()) {
                throw new InvalidTokenException("its account allows no bearer tokens");
            }
            return;
        }
        String sent = credentials.sig();
        String nonce = credentials.nonce();
        byte[] signature = sent == null ? null : NKey.decodeSignature(sent);
        boolean isProven = signature != null
                && nonce != null
                && NKey.ofPublicKey(user.subject()).verify(nonce.getBytes(StandardCharsets.US_ASCII), signature);
        if (!isProven) {
            throw new InvalidTokenException("the client has not signed the nonce");
        }
    }
}
