package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.AuthResult;
import dev.natsbroker.broker.auth.Authenticator;
import dev.natsbroker.broker.auth.CalloutSubjects;
import dev.natsbroker.broker.auth.ClaimedUser;
import dev.natsbroker.broker.auth.ConfiguredAuthenticator;
import dev.natsbroker.broker.auth.Credentials;
import dev.natsbroker.broker.auth.LoginAttempt;
import dev.natsbroker.broker.auth.LoginChecks;
import dev.natsbroker.broker.auth.LoginProof;
import dev.natsbroker.broker.auth.LoginRequirements;
import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.auth.UserIdentity;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.CalloutOptions;
import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.message.SignedUser;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Delegates the authentication of a port's peers to the auth callout, except for the users that are exempt from it. Thread-safe. */
public final class CalloutAuthenticator implements Authenticator {
    /** Connected peers, which a reload may have revoked, have turns of their own beside the new ones. */
    private static final String AFTER_RELOAD = "after reload";

    private final ConfiguredAuthenticator configured;
    private final BrokerOptions options;
    private final CalloutOptions callout;
    private final CalloutLogins logins;
    private final CalloutServer server;
    private final Callouts callouts;

    /** @param configured knows the users of the port */
    public CalloutAuthenticator(
            ConfiguredAuthenticator configured,
            BrokerOptions options,
            CalloutOptions callout,
            CalloutLogins logins,
            CalloutServer server) {
        this.configured = configured;
        this.options = options;
        this.callout = callout;
        this.logins = logins;
        this.server = server;
        this.callouts = new Callouts(server, options);
    }

    @Override
    public LoginRequirements requirements() {
        return configured
                .requirements()
                .withCallout(callout.xkey() == null ? null : server.xkey().publicKey());
    }

    @Override
    public CompletionStage<AuthResult> authenticate(Credentials credentials, LoginAttempt attempt) {
        return CompletableFuture.supplyAsync(
                        () -> decide(configured.claim(credentials), attempt),
                        server.checks().signaturesOf(LoginChecks.NO_ACCOUNT, attempt))
                .thenCompose(Function.identity());
    }

    @Override
    public @Nullable String delegatingAccount(Credentials credentials) {
        ClaimedUser claim = configured.claim(credentials);
        return isOfService(claim) || !isDelegated(claim) ? null : callout.account();
    }

    private CompletionStage<AuthResult> decide(ClaimedUser claim, LoginAttempt attempt) {
        if (!isOfService(claim) && isDelegated(claim)) {
            return ask(claim, attempt);
        }
        return claim.check(server.checks(), attempt)
                .thenCompose(result -> isOfService(claim) || result instanceof AuthResult.Accepted
                        ? CompletableFuture.completedFuture(limited(result, isOfService(claim)))
                        : ask(claim, attempt));
    }

    /** {@inheritDoc} Peers that the auth callout has admitted stay. If the logins have changed, they stay until it has been asked again. */
    @Override
    public CompletionStage<AuthResult> reauthenticate(Credentials credentials, UserIdentity known) {
        ClaimedUser claim = configured.claim(credentials);
        if (known.proof() instanceof LoginProof.Callout proof && isKnown(known.accountName())) {
            if (!AllowedAlgorithms.of(options).allowsUser(proof.jwt())) {
                return CompletableFuture.completedFuture(
                        new AuthResult.Rejected("authentication error - auth callout: " + AllowedAlgorithms.REFUSAL));
            }
            if (proof.logins().equals(logins.digest())) {
                return CompletableFuture.completedFuture(new AuthResult.Accepted(known));
            }
            return server.afterReload()
                    .add(
                            known.proof(),
                            () -> ask(claim, server.checks().signatures().of(AFTER_RELOAD)));
        }
        return CompletableFuture.completedFuture(
                isOfService(claim) || !isDelegated(claim)
                        ? limited(claim.checkAgainst(known.proof()), isOfService(claim))
                        : new AuthResult.Rejected("authentication error - the auth callout has not admitted it"));
    }

    /** Whether the claimed user is one of {@code auth_users}. A user that a rule has matched takes precedence over what the peer says. */
    private boolean isOfService(ClaimedUser claim) {
        UserIdentity user = claim.identity();
        String name = user == null ? claim.credentials().displayName() : user.name();
        return name != null && callout.users().contains(name);
    }

    /** Whether the auth callout decides although the user may be configured. {@code allowed_accounts} exempts no leaf node. */
    private boolean isDelegated(ClaimedUser claim) {
        UserIdentity user = claim.identity();
        return user == null
                || claim.credentials().isOfLeafNode()
                || callout.allowedAccounts().isEmpty()
                || user.accountName().equals(BrokerOptions.GLOBAL_ACCOUNT)
                || callout.allowedAccounts().contains(user.accountName());
    }

    private CompletionStage<AuthResult> ask(ClaimedUser claim, LoginAttempt attempt) {
        return ask(claim, server.checks().signaturesOf(callout.account(), attempt));
    }

    private CompletionStage<AuthResult> ask(ClaimedUser claim, Executor slow) {
        Callouts.Service service = new Callouts.Service(callout.account(), callout.issuer(), callout.xkey());
        UserIdentity user = claim.identity();
        boolean proxyRequired = user == null ? options.authorization().proxyRequired() : user.proxyRequired();
        return callouts.ask(
                service,
                PasswordJwt.apply(claim.credentials()),
                null,
                slow,
                answer -> CompletableFuture.completedFuture(limited(
                        new AuthResult.Accepted(
                                identity(answer, claim.credentials()).requiringProxy(proxyRequired)),
                        false)));
    }

    private UserIdentity identity(Callouts.Answer answer, Credentials credentials) {
        Token user = answer.user();
        if (!answer.isSealed() && !answer.envelope().issuer().equals(callout.issuer())) {
            throw new InvalidTokenException("the response is not from the issuer");
        }
        if (!user.issuer().equals(callout.issuer())) {
            throw new InvalidTokenException("the user is not signed by the issuer");
        }
        if (!user.nats().path("issuer_account").asString("").isEmpty()) {
            throw new InvalidTokenException("issuer_account belongs to operator mode");
        }
        String account = user.audience();
        if (account.isEmpty()) {
            throw new InvalidTokenException("the user names no account: set aud, to $G for the default account");
        }
        if (!isKnown(account)) {
            throw new InvalidTokenException("there is no account " + account);
        }
        TokenUsers.requireAllowed(user.nats(), credentials);
        PermissionOptions permissions = TokenPermissions.read(user.nats());
        List<String> tags = TokenPermissions.texts(user.nats().path("tags"));
        long end = TokenLimits.end(
                user.expires(),
                UserTimes.endOfWindow(user.nats(), server.clock().now()));
        return UserIdentity.of(
                        answer.nameOr(credentials),
                        account,
                        permissions == null ? null : Permissions.of(permissions),
                        TokenLimits.ofGranted(user.nats(), end, 0)
                                .withRate(BrokerTags.ofUser(user).rate()),
                        new LoginProof.Callout(answer.text(), null, logins.digest()))
                .signedAs(new SignedUser(null, account, user.name(), account, tags, null))
                .verifiedAs(user.name(), tags)
                .requiringProxy(TokenUsers.needsProxy(user.nats()));
    }

    private AuthResult limited(AuthResult result, boolean isAuthUser) {
        return result instanceof AuthResult.Accepted accepted
                        && accepted.identity().accountName().equals(callout.account())
                ? new AuthResult.Accepted(CalloutSubjects.restrict(accepted.identity(), isAuthUser))
                : result;
    }

    private boolean isKnown(String account) {
        return account.equals(BrokerOptions.GLOBAL_ACCOUNT)
                || options.accounts().containsKey(account)
                || account.equals(options.effectiveSystemAccount());
    }
}
