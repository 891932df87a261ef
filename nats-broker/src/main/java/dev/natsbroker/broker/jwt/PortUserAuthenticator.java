package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.AuthResult;
import dev.natsbroker.broker.auth.Authenticator;
import dev.natsbroker.broker.auth.CalloutSubjects;
import dev.natsbroker.broker.auth.Credentials;
import dev.natsbroker.broker.auth.LoginAttempt;
import dev.natsbroker.broker.auth.LoginRequirements;
import dev.natsbroker.broker.auth.UserIdentity;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Authenticates a port's configured users in operator mode, where their accounts belong to the operator and may expire or be deleted. Immutable. */
public record PortUserAuthenticator(Authenticator configured, OperatorMode mode, BrokerClock clock)
        implements Authenticator {
    @Override
    public LoginRequirements requirements() {
        return configured.requirements();
    }

    @Override
    public CompletionStage<AuthResult> authenticate(Credentials credentials, LoginAttempt attempt) {
        return configured.authenticate(credentials, attempt).thenApply(this::untilAccountEnds);
    }

    @Override
    public CompletionStage<AuthResult> reauthenticate(Credentials credentials, UserIdentity known) {
        return configured.reauthenticate(credentials, known).thenApply(this::untilAccountEnds);
    }

    @Override
    public boolean hasRemoved(String account, String verifiedName, long admittedSeconds) {
        return configured.hasRemoved(account, verifiedName, admittedSeconds);
    }

    @Override
    public List<String> accountsOf(UserIdentity user) {
        return List.of(user.accountName());
    }

    private AuthResult untilAccountEnds(AuthResult result) {
        if (!(result instanceof AuthResult.Accepted accepted)
                || accepted.identity().accountName().equals(BrokerOptions.GLOBAL_ACCOUNT)) {
            return result;
        }
        UserIdentity user = accepted.identity();
        TrustedAccount account = mode.accounts().get(user.accountName());
        if (account == null || account.token().isExpiredAt(clock.now().getEpochSecond())) {
            return new AuthResult.Rejected(
                    "authentication error - account " + user.accountName() + " is unknown or has expired",
                    AuthResult.Rejection.ACCOUNT_ENDED);
        }
        UserIdentity limited =
                account.serviceFor(user.verified().name()) == null ? user : CalloutSubjects.restrict(user, false);
        return new AuthResult.Accepted(limited.endingWithAccount(account.token().expires()));
    }
}
