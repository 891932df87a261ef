package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.AuthResult;
import dev.natsbroker.broker.auth.Authenticator;
import dev.natsbroker.broker.auth.Credentials;
import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.auth.UserIdentity;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.CalloutOptions;
import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.TlsOptions;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Asks the configured service about each client, but for those who log in as configured. Immutable. */
public final class CalloutAuthenticator implements Authenticator {
    /** What stands in the place of a password for users whom the service has let in. */
    private static final String DECIDED_BY_SERVICE = "decided by the service";

    private final Authenticator configured;
    private final BrokerOptions options;
    private final CalloutOptions callout;
    private final CalloutServer server;
    private final Callouts callouts;
    private final boolean mapsCertificates;

    /** @param configured decides about the users who log in as configured */
    public CalloutAuthenticator(
            Authenticator configured, BrokerOptions options, CalloutOptions callout, CalloutServer server) {
        this.configured = configured;
        this.options = options;
        this.callout = callout;
        this.server = server;
        this.callouts = new Callouts(server, options);
        TlsOptions tls = options.tls();
        this.mapsCertificates = tls != null && tls.verifyAndMap();
    }

    @Override
    public boolean authRequired() {
        return true;
    }

    @Override
    public boolean nonceRequired() {
        return configured.nonceRequired();
    }

    @Override
    public boolean hidesAuthRequired() {
        return false;
    }

    @Override
    public @Nullable String xkey() {
        return callout.xkey() == null ? null : server.xkey().publicKey();
    }

    @Override
    public @Nullable UserIdentity anonymousIdentity() {
        return null;
    }

    @Override
    public CompletionStage<AuthResult> authenticate(Credentials credentials) {
        String claimed = credentials.displayName();
        boolean claimsException = claimed != null && callout.users().contains(claimed);
        if (!claimsException && !mapsCertificates && callout.allowedAccounts().isEmpty()) {
            return ask(credentials); // what is configured does not matter
        }
        return configured.authenticate(credentials).thenCompose(result -> {
            if (!(result instanceof AuthResult.Accepted accepted)) {
                return claimsException ? CompletableFuture.completedFuture(result) : ask(credentials);
            }
            // With verify_and_map it is the certificate that names the user, whatever the client says.
            String user = accepted.identity().name();
            return user != null && callout.users().contains(user) || !isDelegated(accepted.identity())
                    ? CompletableFuture.completedFuture(new AuthResult.Accepted(limited(accepted.identity())))
                    : ask(mapsCertificates ? credentials.as(user) : credentials);
        });
    }

    /** Whether the service decides about the users of this account. */
    private boolean isDelegated(UserIdentity configuredUser) {
        String account = configuredUser.accountName();
        return callout.allowedAccounts().isEmpty()
                || account.equals(BrokerOptions.GLOBAL_ACCOUNT)
                || callout.allowedAccounts().contains(account);
    }

    private CompletionStage<AuthResult> ask(Credentials credentials) {
        Callouts.Service service = new Callouts.Service(callout.account(), callout.issuer(), callout.xkey());
        return callouts.ask(
                service,
                credentials,
                answer -> CompletableFuture.completedFuture(new AuthResult.Accepted(identity(answer))));
    }

    private UserIdentity identity(Callouts.Answer answer) {
        Token user = answer.user();
        if (!answer.isSealed() && !answer.envelope().issuer().equals(callout.issuer())) {
            throw new InvalidTokenException("the answer is not from the issuer");
        }
        if (!user.issuer().equals(callout.issuer())) {
            throw new InvalidTokenException("the user is not signed by the issuer");
        }
        if (!user.nats().path("issuer_account").asString("").isEmpty()) {
            throw new InvalidTokenException("issuer_account belongs to operator mode");
        }
        String account = user.audience().isEmpty() ? BrokerOptions.GLOBAL_ACCOUNT : user.audience();
        if (!isKnown(account)) {
            throw new InvalidTokenException("there is no account " + account);
        }
        PermissionOptions permissions = TokenPermissions.read(user.nats());
        Instant now = server.clock().now();
        UserIdentity identity = limited(UserIdentity.ofToken(
                user.name().isEmpty() ? user.subject() : user.name(),
                account,
                permissions == null ? null : Permissions.of(permissions),
                DECIDED_BY_SERVICE,
                TokenLimits.of(
                        user.nats(), TokenLimits.end(user.expires(), UserTimes.endOfWindow(user.nats(), now)), 0)));
        return TokenUsers.needsProxy(user.nats()) ? identity.needingProxy() : identity;
    }

    private UserIdentity limited(UserIdentity user) {
        return user.accountName().equals(callout.account()) ? Callouts.withoutRequests(user) : user;
    }

    private boolean isKnown(String account) {
        return account.equals(BrokerOptions.GLOBAL_ACCOUNT)
                || options.accounts().containsKey(account)
                || account.equals(options.effectiveSystemAccount());
    }

    @Override
    public @Nullable UserIdentity find(UserIdentity known) {
        if (DECIDED_BY_SERVICE.equals(known.secret())) {
            return isKnown(known.accountName()) ? known : null;
        }
        UserIdentity present = configured.find(known);
        return present == null ? null : limited(present);
    }
}
