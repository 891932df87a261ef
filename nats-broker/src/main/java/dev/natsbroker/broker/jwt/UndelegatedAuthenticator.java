package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.AuthResult;
import dev.natsbroker.broker.auth.Authenticator;
import dev.natsbroker.broker.auth.CalloutSubjects;
import dev.natsbroker.broker.auth.Credentials;
import dev.natsbroker.broker.auth.LoginAttempt;
import dev.natsbroker.broker.auth.LoginRequirements;
import dev.natsbroker.broker.auth.UserIdentity;
import dev.natsbroker.broker.config.CalloutOptions;
import java.util.concurrent.CompletionStage;

/**
 * Authenticates the leaf node port's own users on a server with an auth callout, which is not asked about them. One of {@code auth_users} keeps all
 * its rights: the service may be behind it, or it may bring the requests of its own server. Immutable.
 */
public record UndelegatedAuthenticator(Authenticator configured, CalloutOptions callout) implements Authenticator {
    @Override
    public LoginRequirements requirements() {
        return configured.requirements();
    }

    @Override
    public CompletionStage<AuthResult> authenticate(Credentials credentials, LoginAttempt attempt) {
        return configured.authenticate(credentials, attempt).thenApply(this::limited);
    }

    @Override
    public CompletionStage<AuthResult> reauthenticate(Credentials credentials, UserIdentity known) {
        return configured.reauthenticate(credentials, known).thenApply(this::limited);
    }

    private AuthResult limited(AuthResult result) {
        return result instanceof AuthResult.Accepted accepted
                        && accepted.identity().accountName().equals(callout.account())
                        && !callout.users()
                                .contains(accepted.identity().verified().name())
                ? new AuthResult.Accepted(CalloutSubjects.restrict(accepted.identity(), false))
                : result;
    }
}
