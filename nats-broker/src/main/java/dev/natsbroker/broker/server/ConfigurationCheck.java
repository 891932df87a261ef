package dev.natsbroker.broker.server;

import dev.natsbroker.broker.auth.AdmittedPeers;
import dev.natsbroker.broker.auth.Authenticator;
import dev.natsbroker.broker.auth.ConfiguredAuthenticator;
import dev.natsbroker.broker.auth.ConnectionAdmission;
import dev.natsbroker.broker.auth.LoginChecks;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.CalloutOptions;
import dev.natsbroker.broker.config.OperatorOptions;
import dev.natsbroker.broker.config.OptionsDifference;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.jwt.AccountResolver;
import dev.natsbroker.broker.jwt.CalloutAuthenticator;
import dev.natsbroker.broker.jwt.CalloutLogins;
import dev.natsbroker.broker.jwt.CalloutServer;
import dev.natsbroker.broker.jwt.OperatorMode;
import dev.natsbroker.broker.jwt.PortUserAuthenticator;
import dev.natsbroker.broker.jwt.TokenAuthenticator;
import dev.natsbroker.broker.jwt.TrustedOperators;
import dev.natsbroker.broker.jwt.UndelegatedAuthenticator;
import dev.natsbroker.broker.jwt.VerifiedTokens;
import dev.natsbroker.broker.monitoring.LoadedCredentials;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.server.accounts.AccountService;
import dev.natsbroker.broker.server.auth.LoginServices;
import dev.natsbroker.broker.server.cluster.ClusterService;
import dev.natsbroker.broker.server.service.Environment;
import dev.natsbroker.broker.server.service.Part;
import dev.natsbroker.broker.server.service.ServerConfiguration;
import dev.natsbroker.broker.transport.EventLoops;
import dev.natsbroker.broker.transport.TlsSetup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Validates options and loads the files that they refer to, without changing anything. Startup, reload and the configuration test share these
 * checks.
 */
final class ConfigurationCheck {

    private ConfigurationCheck() {}

    /**
     * The configuration that the options describe.
     *
     * @param running the operators in use; {@link OperatorOptions#NONE} unless this is a reload
     * @param logins the authentication state that survives reloads; null for a configuration test
     * @throws IllegalArgumentException if the options contradict each other or name something that cannot be used
     */
    static ServerConfiguration load(
            BrokerOptions given, OperatorOptions running, Environment environment, @Nullable LoginServices logins) {
        LocaleCheck.requireWorkingDirectory(given.jetStream(), environment.disk());
        BrokerClock clock = environment.clock();
        ServerLog log = environment.log();
        LoginChecks checks = logins == null ? LoginChecks.direct(clock) : logins.checks();
        CalloutServer callouts = logins == null ? null : logins.callouts();
        AccountResolver resolver = logins == null ? null : logins.resolver();
        VerifiedTokens tokens = logins == null ? new VerifiedTokens() : logins.tokens();
        OperatorMode operator = null;
        if (given.authorization().operator().isEnabled()) {
            long now = clock.now().getEpochSecond();
            TrustedOperators.requireAcceptable(given.authorization().operator(), running, now, tokens);
            operator = OperatorMode.of(given, now, log, environment.disk(), tokens, resolver);
        }
        BrokerOptions options = operator == null ? given : operator.options();
        options.validate();
        LoadedCredentials credentials = LoadedCredentials.of(options);
        if (logins == null) { // at a start, the services load these files
            LoginServices.resolverClient(options.authorization().operator(), clock);
            ClusterService.check(options, clock, log);
        }
        EventLoops.requireAvailable(options.engine().transport());
        AccountService.requireUsable(options, environment.random());
        TokenAuthenticator byJwt =
                operator == null ? null : new TokenAuthenticator(operator, clock, callouts, resolver, checks);
        TlsOptions tls = options.tls();
        TlsOptions webSocketTls =
                options.webSocket().enabled() ? options.webSocket().tls() : null;
        return new ServerConfiguration(
                options,
                new ConnectionAdmission(
                        options,
                        byJwt == null ? withCallout(options, callouts) : users -> withOperator(users, byJwt, clock),
                        checks,
                        logins == null ? new AdmittedPeers() : logins.peers()),
                byJwt,
                tls == null ? null : new TlsSetup(tls, options.allowNonTls(), clock, log),
                webSocketTls == null ? null : TlsSetup.withoutInfo(webSocketTls, clock, log),
                tlsOfParts(options, clock, log),
                credentials);
    }

    /**
     * Why a server that has started with {@code running} cannot apply all of {@code wanted} by a reload; empty if it can.
     *
     * @throws IllegalArgumentException if a start would refuse one of them
     */
    static List<String> restartReasons(BrokerOptions running, BrokerOptions wanted, Environment environment) {
        BrokerOptions before =
                load(running, OperatorOptions.NONE, environment, null).options();
        ReloadedOptions reloaded = new ReloadedOptions(before, wanted);
        List<String> reasons = new ArrayList<>();
        reloaded.deferred()
                .forEach(option -> reasons.add("the change of " + option + " takes effect only at a restart"));
        BrokerOptions after = load(reloaded.options(), OperatorOptions.NONE, environment, null)
                .options();
        reasons.addAll(OptionsDifference.between(before, after).refused());
        try {
            TrustedOperators.requireAcceptable(
                    after.authorization().operator(),
                    before.authorization().operator(),
                    environment.clock().now().getEpochSecond(),
                    new VerifiedTokens());
        } catch (IllegalArgumentException noRenewal) {
            reasons.add(String.valueOf(noRenewal.getMessage()));
        }
        return reasons;
    }

    /** The configuration in effect with other accounts; it reads no files. */
    static ServerConfiguration withAccounts(
            ServerConfiguration running, OperatorMode operator, BrokerClock clock, LoginServices logins) {
        TokenAuthenticator byJwt =
                new TokenAuthenticator(operator, clock, logins.callouts(), logins.resolver(), logins.checks());
        return new ServerConfiguration(
                operator.options(),
                running.admission().withAccounts(users -> withOperator(users, byJwt, clock)),
                byJwt,
                running.tls(),
                running.webSocketTls(),
                running.partsTls(),
                running.credentials());
    }

    private static Map<String, TlsSetup> tlsOfParts(BrokerOptions options, BrokerClock clock, ServerLog log) {
        Map<String, TlsSetup> setups = new HashMap<>();
        for (Part part : Services.PARTS) {
            TlsOptions tls = part.isEnabled(options) ? part.tlsIn(options) : null;
            if (tls != null) {
                setups.put(part.name(), TlsSetup.withoutInfo(tls, clock, log));
            }
        }
        return setups;
    }

    private static Authenticator withOperator(
            ConfiguredAuthenticator users, TokenAuthenticator byJwt, BrokerClock clock) {
        return users.hasOwnUsers() ? new PortUserAuthenticator(users, byJwt.mode(), clock) : byJwt;
    }

    private static Function<ConfiguredAuthenticator, Authenticator> withCallout(
            BrokerOptions options, @Nullable CalloutServer server) {
        CalloutOptions callout = options.authorization().callout();
        if (callout == null || server == null) {
            return users -> users;
        }
        CalloutLogins logins = CalloutLogins.of(options);
        return users -> users.hasOwnUsers()
                ? new UndelegatedAuthenticator(users, callout)
                : new CalloutAuthenticator(users, options, callout, logins, server);
    }
}
