package dev.natsbroker.broker.config;

import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Operator mode: accounts and users are not configured, but come with tokens (JWT) that their owners have signed.
 *
 * @param operators the tokens of the operators who may sign accounts
 * @param trustedKeys public keys of such operators, where their tokens are not given
 * @param accounts the tokens of the accounts by their public keys
 * @param resolver where more accounts are kept, which operators send to the running server; null if they cannot
 * @param accountUrl where a web server has the token of each account at its public key, beside those that are kept; null for nowhere
 * @param asksServers whether other servers are asked for accounts, beside those that are kept
 * @param defaultSentinel the token of the user that a client without one logs in as; null for none
 * @param resolverTls the TLS of requests to {@code accountUrl}; null for the defaults of the JVM
 * @param pinnedAccounts the public keys of the only accounts that users may log in to, beside the system account; empty for all
 * @param resolverLimits the bounds of {@code resolver}, or of the cache if {@code asksServers}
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
    public static final OperatorOptions NONE =
            new OperatorOptions(List.of(), List.of(), Map.of(), null, null, false, null);

    /** Copies the collections. */
    public OperatorOptions {
        operators = List.copyOf(operators);
        trustedKeys = List.copyOf(trustedKeys);
        accounts = Map.copyOf(new LinkedHashMap<>(accounts));
        pinnedAccounts = Set.copyOf(pinnedAccounts);
    }

    /** The resolver has its default limits. */
    public OperatorOptions(
            List<String> operators,
            List<String> trustedKeys,
            Map<String, String> accounts,
            @Nullable ResolverOptions resolver,
            @Nullable URI accountUrl,
            boolean asksServers,
            @Nullable String defaultSentinel,
            @Nullable TlsOptions resolverTls,
            Set<String> pinnedAccounts) {
        this(
                operators,
                trustedKeys,
                accounts,
                resolver,
                accountUrl,
                asksServers,
                defaultSentinel,
                resolverTls,
                pinnedAccounts,
                ResolverLimits.DEFAULTS);
    }

    /** All accounts are welcome, and the resolver has no TLS of its own. */
    public OperatorOptions(
            List<String> operators,
            List<String> trustedKeys,
            Map<String, String> accounts,
            @Nullable ResolverOptions resolver,
            @Nullable URI accountUrl,
            boolean asksServers,
            @Nullable String defaultSentinel) {
        this(operators, trustedKeys, accounts, resolver, accountUrl, asksServers, defaultSentinel, null, Set.of());
    }

    /** Whether there is an operator whom the server trusts. */
    public boolean isEnabled() {
        return !operators.isEmpty() || !trustedKeys.isEmpty();
    }
}
