package dev.natsbroker.broker.config;

import java.time.Duration;

/**
 * The limits of a resolver of type {@code full} or {@code cache}.
 *
 * @param accounts maximum number of stored accounts; 0 for the default, which is unlimited for {@code full} and 1,000 for {@code cache}
 * @param ttl how long an account stays cached; zero for no expiry
 * @param timeout the timeout of lookups on other servers; zero for 90% of the authentication timeout
 */
public record ResolverLimits(long accounts, Duration ttl, Duration timeout) {
    /** The default limits. */
    public static final ResolverLimits DEFAULTS = new ResolverLimits(0, Duration.ZERO, Duration.ZERO);

    /**
     * Validates the limits.
     *
     * @throws IllegalArgumentException if a limit is negative
     */
    public ResolverLimits {
        if (accounts < 0 || ttl.isNegative() || timeout.isNegative()) {
            throw new IllegalArgumentException("the resolver has limit " + accounts + ", ttl " + ttl + " and timeout "
                    + timeout + "; give positive values, or 0 for the default");
        }
    }
}
