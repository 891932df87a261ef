package dev.natsbroker.broker;

import dev.natsbroker.broker.auth.Authenticator;
import dev.natsbroker.broker.auth.ConfiguredAuthenticator;
import dev.natsbroker.broker.auth.ProxiedAuthenticator;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.CalloutOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jwt.AccountFinder;
import dev.natsbroker.broker.jwt.CalloutAuthenticator;
import dev.natsbroker.broker.jwt.CalloutServer;
import dev.natsbroker.broker.jwt.OperatorMode;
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
 * @param authenticator knows the users
 * @param tls the TLS of the client port, with its files loaded; null for plain text
 * @param webSocket what the port for WebSocket clients needs; null without that port
 */
record Preparation(
        BrokerOptions options,
        ProxiedAuthenticator authenticator,
        @Nullable TlsSetup tls,
        WebSocketPort.@Nullable Prepared webSocket) {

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
        AccountFinder finder = logins == null ? null : logins.finder();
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
        CalloutOptions callout = options.authorization().callout();
        Authenticator ofAllPorts =
                operator == null ? null : new TokenAuthenticator(operator, clock, callouts, finder, slowLogins);
        if (operator == null && callout != null && callouts != null) {
            ofAllPorts = new CalloutAuthenticator(
                    ConfiguredAuthenticator.of(options, slowLogins), options, callout, callouts);
        }
        TlsOptions tls = options.tls();
        return new Preparation(
                options,
                new ProxiedAuthenticator(
                        ofAllPorts == null ? ConfiguredAuthenticator.of(options, slowLogins) : ofAllPorts,
                        options.listen().trustedProxies(),
                        slowLogins),
                tls == null ? null : new TlsSetup(tls, options.allowNonTls(), clock, log),
                WebSocketPort.Prepared.of(options, ofAllPorts, clock, log, slowLogins));
    }
}
