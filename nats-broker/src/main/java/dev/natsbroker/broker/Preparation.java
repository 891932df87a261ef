package dev.natsbroker.broker;

import dev.natsbroker.broker.auth.Authenticator;
import dev.natsbroker.broker.auth.ConfiguredAuthenticator;
import dev.natsbroker.broker.auth.ConnectionAdmission;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.CalloutOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jwt.AccountResolver;
import dev.natsbroker.broker.jwt.CalloutAuthenticator;
import dev.natsbroker.broker.jwt.CalloutServer;
import dev.natsbroker.broker.jwt.OperatorMode;
import dev.natsbroker.broker.jwt.PortUserAuthenticator;
import dev.natsbroker.broker.jwt.TokenAuthenticator;
import dev.natsbroker.broker.jwt.VerifiedTokens;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.transport.EventLoops;
import dev.natsbroker.broker.transport.TlsSetup;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What options ask for, made and checked before anything is touched. A start, a reload and a mere test of the options all begin with
 * this, so that they refuse the same.
 *
 * @param options the options in force: with the accounts of operator mode, if that is on
 * @param admission decides who may connect, at every port
 * @param operator knows the accounts of operator mode; null outside of it
 * @param tls the TLS of the client port, with its files loaded; null for plain text
 * @param webSocketTls the same for the WebSocket port
 */
record Preparation(
        BrokerOptions options,
        ConnectionAdmission admission,
        @Nullable TokenAuthenticator operator,
        @Nullable TlsSetup tls,
        @Nullable TlsSetup webSocketTls) {

    /**
     * Checks and makes the parts.
     *
     * @param slowLogins runs checks of passwords that take long
     * @param logins what logins need beside the options; null for a mere check
     * @throws IllegalArgumentException if the options contradict each other or name something that cannot be used
     */
    static Preparation of(
            BrokerOptions given,
            BrokerClock clock,
            RandomGenerator random,
            ServerLog log,
            Executor slowLogins,
            Disk disk,
            @Nullable LoginServices logins) {
        CalloutServer callouts = logins == null ? null : logins.callouts();
        AccountResolver finder = logins == null ? null : logins.finder();
        VerifiedTokens tokens = logins == null ? new VerifiedTokens() : logins.tokens();
        OperatorMode operator = given.authorization().operator().isEnabled()
                ? OperatorMode.of(given, clock.now().getEpochSecond(), log, disk, tokens, finder)
                : null;
        BrokerOptions options = operator == null ? given : operator.options();
        options.validate();
        if (logins == null) { // a start has loaded these files already
            LoginServices.resolverClient(options.authorization().operator(), clock);
        }
        EventLoops.requireAvailable(options.engine().transport());
        AccountSetup.requireUsable(options, random);
        TokenAuthenticator byJwt =
                operator == null ? null : new TokenAuthenticator(operator, clock, callouts, finder, slowLogins);
        TlsOptions tls = options.tls();
        TlsOptions webSocketTls =
                options.webSocket().enabled() ? options.webSocket().tls() : null;
        return new Preparation(
                options,
                new ConnectionAdmission(
                        options,
                        users -> byJwt == null
                                ? withCallout(users, options, callouts)
                                : withOperator(users, byJwt, clock),
                        slowLogins),
                byJwt,
                tls == null ? null : new TlsSetup(tls, options.allowNonTls(), clock, log),
                webSocketTls == null ? null : TlsSetup.withoutInfo(webSocketTls, clock, log));
    }

    private static Authenticator withOperator(
            ConfiguredAuthenticator users, TokenAuthenticator byJwt, BrokerClock clock) {
        return users.hasOwnUsers() ? new PortUserAuthenticator(users, byJwt.mode(), clock) : byJwt;
    }

    private static Authenticator withCallout(
            ConfiguredAuthenticator users, BrokerOptions options, @Nullable CalloutServer server) {
        CalloutOptions callout = options.authorization().callout();
        return callout == null || server == null || users.hasOwnUsers()
                ? users
                : new CalloutAuthenticator(users, options, callout, server);
    }
}
