package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The rules of ports, for tests that need no server. */
public final class Ports {
    private Ports() {}

    public static ConfiguredAuthenticator ofClients(BrokerOptions options) {
        return of(options, ConnectionType.STANDARD);
    }

    static ConfiguredAuthenticator of(BrokerOptions options, ConnectionType type) {
        PortPolicy policy = new PortPolicies(options)
                .all().stream().filter(each -> each.type() == type).findFirst().orElseThrow();
        return new ConfiguredAuthenticator(policy, LoginChecks.direct(BrokerClock.system()));
    }

    static ConnectionAdmission admission(BrokerOptions options) {
        return new ConnectionAdmission(options, users -> users, LoginChecks.direct(BrokerClock.system()));
    }

    static AuthResult check(Authenticator authenticator, Credentials credentials) {
        return authenticator
                .authenticate(credentials, new LoginAttempt())
                .toCompletableFuture()
                .join();
    }

    /** Whether the check is left to another thread, which omits it for a peer that has gone. */
    static boolean isExpensive(Authenticator authenticator, Credentials credentials) {
        LoginAttempt gone = new LoginAttempt();
        gone.abandon();
        CompletableFuture<AuthResult> result =
                authenticator.authenticate(credentials, gone).toCompletableFuture();
        return !result.isDone() || result.isCompletedExceptionally();
    }

    /** Who a peer is after a reload; null if it is rejected. */
    static @Nullable UserIdentity readmitted(
            ConnectionAdmission admission, Credentials credentials, UserIdentity known) {
        return admission.readmit(credentials, known).toCompletableFuture().join()
                        instanceof AuthResult.Accepted accepted
                ? accepted.identity()
                : null;
    }
}
