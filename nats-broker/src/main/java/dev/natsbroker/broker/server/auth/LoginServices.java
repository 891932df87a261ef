package dev.natsbroker.broker.server.auth;

import dev.natsbroker.broker.auth.AdmittedPeers;
import dev.natsbroker.broker.auth.CurveKey;
import dev.natsbroker.broker.auth.LoginChecks;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.auth.PasswordChecks;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.OperatorOptions;
import dev.natsbroker.broker.config.ResolverLimits;
import dev.natsbroker.broker.config.ResolverOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jwt.AccountRegistry;
import dev.natsbroker.broker.jwt.AccountResolver;
import dev.natsbroker.broker.jwt.CalloutQueue;
import dev.natsbroker.broker.jwt.CalloutServer;
import dev.natsbroker.broker.jwt.ResolvedAccounts;
import dev.natsbroker.broker.jwt.StoredAccounts;
import dev.natsbroker.broker.jwt.TrustedOperators;
import dev.natsbroker.broker.jwt.VerifiedTokens;
import dev.natsbroker.broker.monitoring.LoadedCredentials;
import dev.natsbroker.broker.monitoring.LoadedTls;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.CompatibleVersion;
import dev.natsbroker.broker.runtime.FairExecutor;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.server.service.Environment;
import dev.natsbroker.broker.server.service.ServerConfiguration;
import dev.natsbroker.broker.server.service.ServerContext;
import dev.natsbroker.broker.transport.HttpFetcher;
import dev.natsbroker.broker.transport.TlsDialer;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The dependencies of authentication besides the options, for the lifetime of a server.
 *
 * @param serverId the server's public key
 * @param checks runs slow checks of passwords and signatures
 * @param workers the threads of those checks
 * @param requests sends requests to services that clients provide
 * @param callouts the server's side of auth callouts; null if it uses none
 * @param tokens parses and verifies JWTs
 * @param peers the connections by the accounts that they depend on
 * @param resolver looks up accounts that the server does not know; null if there is none
 */
public record LoginServices(
        String serverId,
        LoginChecks checks,
        List<ExecutorService> workers,
        ServerRequests requests,
        @Nullable CalloutServer callouts,
        VerifiedTokens tokens,
        AdmittedPeers peers,
        @Nullable AccountResolver resolver) {
    /** @param cluster the name of the server's cluster; null if it is standalone */
    public static LoginServices of(BrokerOptions given, Environment environment, Supplier<@Nullable String> cluster) {
        BrokerClock clock = environment.clock();
        RandomGenerator random = environment.random();
        ExecutorService worker = environment.machine().thread("nats-auth");
        // Any stranger can keep these threads busy, so they leave half of the processors to the event loops.
        int hashThreads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        ExecutorService hashing = environment.machine().occasionalThreads("nats-passwords", hashThreads);
        LoginChecks checks = new LoginChecks(new FairExecutor(worker), new PasswordChecks(hashing, hashThreads, clock));
        List<ExecutorService> workers = List.of(worker, hashing);
        ServerRequests requests = new ServerRequests(random);
        if (given.authorization().callout() == null
                && !given.authorization().operator().isEnabled()) {
            // Only a server that signs something needs a full key pair, which is slow to generate.
            return new LoginServices(
                    NKey.randomPublicKey(NKey.Type.SERVER, random),
                    checks,
                    workers,
                    requests,
                    null,
                    new VerifiedTokens(),
                    new AdmittedPeers(),
                    null);
        }
        NKey key = NKey.generate(NKey.Type.SERVER, random);
        return new LoginServices(
                key.publicKey(),
                checks,
                workers,
                requests,
                new CalloutServer(
                        key,
                        CurveKey.generate(random),
                        Objects.requireNonNullElse(given.identity().serverName(), key.publicKey()),
                        CompatibleVersion.TEXT,
                        cluster,
                        requests,
                        clock,
                        random,
                        checks,
                        new CalloutQueue(clock, checks.signatures())),
                new VerifiedTokens(),
                new AdmittedPeers(),
                resolver(given, requests, clock, environment.log()));
    }

    private static @Nullable AccountResolver resolver(
            BrokerOptions given, ServerRequests requests, BrokerClock clock, ServerLog log) {
        OperatorOptions operator = given.authorization().operator();
        URI url = operator.accountUrl();
        if (url != null) {
            return AccountResolver.atUrl(url, resolverClient(operator, clock), timeout(given), log);
        }
        ResolverLimits limits = operator.resolverLimits();
        Duration timeout = limits.timeout().isZero() ? timeout(given) : limits.timeout();
        if (operator.asksServers()) {
            return AccountResolver.asCache(requests, timeout, limits, clock, log);
        }
        if (!operator.isEnabled()) {
            return null;
        }
        return operator.resolver() == null
                ? AccountResolver.inMemory(log)
                : AccountResolver.amongServers(requests, timeout, log);
    }

    /** @throws IllegalArgumentException if the files of {@code resolver_tls} cannot be used */
    public static HttpFetcher resolverClient(OperatorOptions operator, BrokerClock clock) {
        TlsOptions tls = operator.resolverTls();
        return tls == null ? new HttpFetcher() : new TlsDialer(tls, clock).httpFetcher();
    }

    /**
     * Returns the action that applies another URL of the resolver, or other TLS settings or certificates for it.
     *
     * @throws IllegalArgumentException if the web server does not respond
     */
    Runnable prepareResolver(ServerConfiguration running, ServerConfiguration next, BrokerClock clock) {
        OperatorOptions before = running.options().authorization().operator();
        OperatorOptions after = next.options().authorization().operator();
        URI url = after.accountUrl();
        if (resolver == null
                || url == null
                || url.equals(before.accountUrl()) && Objects.equals(resolverTls(running), resolverTls(next))) {
            return () -> {};
        }
        return resolver.prepareUrl(url, resolverClient(after, clock), timeout(next.options()));
    }

    private static @Nullable LoadedTls resolverTls(ServerConfiguration configuration) {
        return configuration.credentials().tls().get(LoadedCredentials.RESOLVER);
    }

    /** Lets auth callouts and resolvers send their requests. */
    public void connect(ServerContext server) {
        requests.connect(server.view().accounts(), server.control(), timeout(server.options()));
    }

    /**
     * The accounts that requests may change; null without operators.
     *
     * @param renew reads some of them again
     */
    @Nullable
    AccountRegistry registry(
            Supplier<OperatorOptions> inForce,
            Supplier<TrustedOperators> operators,
            Disk disk,
            Consumer<Collection<String>> renew) {
        OperatorOptions operator = inForce.get();
        ResolverOptions folder = operator.resolver();
        if (folder == null || operator.accountUrl() != null || operator.asksServers()) {
            return resolver == null ? null : new ResolvedAccounts(resolver, operator.asksServers());
        }
        StoredAccounts kept = new StoredAccounts(
                disk,
                folder,
                operator.resolverLimits().accounts(),
                () -> inForce.get().accounts(),
                operators,
                renew);
        if (resolver != null) {
            resolver.keepIn(kept);
        }
        return kept;
    }

    /**
     * The timeout for auth callouts and resolvers: slightly below the clients' authentication timeout, so that they learn that they were
     * rejected.
     */
    private static Duration timeout(BrokerOptions options) {
        // The arithmetic of Duration would initialize BigDecimal, which adds 10 ms to startup.
        return Duration.ofMillis(options.authTimeout().toMillis() * 9 / 10);
    }
}
