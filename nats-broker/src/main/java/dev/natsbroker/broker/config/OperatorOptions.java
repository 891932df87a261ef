package dev.natsbroker.broker.config;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Operator mode: accounts and users are defined by signed JWTs instead of the configuration.
 *
 * @param operators the JWTs of the trusted operators, which sign accounts
 * @param trustedKeys public keys of trusted operators whose JWTs are not given
 * @param accounts account JWTs by public key
 * @param resolver the store for account JWTs that operators push to the running server; null if pushing is disabled
 * @param accountUrl base URL of an account server that serves each account JWT under its public key, in addition to the stored JWTs; null for
 *     none
 * @param asksServers whether account JWTs are looked up on other servers, in addition to the stored JWTs
 * @param defaultSentinel the user JWT for clients that connect without a JWT; null for none
 * @param resolverTls the TLS of requests to {@code accountUrl}; null for the defaults of the JVM
 * @param pinnedAccounts the public keys of the only accounts, besides the system account, whose users may connect; empty for all
 * @param resolverLimits the limits of {@code resolver}, or of the cache if {@code asksServers}
 * @see <a href="https://docs.nats.io/running-a-nats-service/configuration/securing_nats/jwt">Decentralized JWT authentication</a>
 */
public record OperatorOptions(
        List<String> operators,
        List<String> trustedKeys,
        Map<String, String> accounts,
        @Nullable ResolverOptions resolver,
        @Nullable URI accountUrl,
        boolean asksServers,
        @Nullable String defaultSentinel,
        @Nullable TlsOptions resolverTls,
        Set<String> pinnedAccounts,
        ResolverLimits resolverLimits) {
    /** No operator mode. */
    public static final OperatorOptions NONE = new OperatorOptions(
            List.of(), List.of(), Map.of(), null, null, false, null, null, Set.of(), ResolverLimits.DEFAULTS);

    /** Copies the collections. */
    public OperatorOptions {
        operators = List.copyOf(operators);
        trustedKeys = List.copyOf(trustedKeys);
        accounts = Map.copyOf(accounts);
        pinnedAccounts = Set.copyOf(pinnedAccounts);
    }

    /** Whether a trusted operator is configured. */
    public boolean isEnabled() {
        return !operators.isEmpty() || !trustedKeys.isEmpty();
    }
}
