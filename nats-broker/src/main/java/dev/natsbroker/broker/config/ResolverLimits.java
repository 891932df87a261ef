package dev.natsbroker.broker.config;

import java.time.Duration;

/**
 * The bounds of a resolver of type {@code full} or {@code cache}.
 *
 * @param accounts how many accounts it keeps; 0 for the default, which is all for {@code full} and 1,000 for {@code cache}
 * @param ttl how long an account stays in a cache; zero for always
 * @param timeout how long other servers may take to answer; zero for nine tenths of the time that a login may take
 */
public record ResolverLimits(long accounts, Duration ttl, Duration timeout) {
    /** Nothing is configured. */
    public static final ResolverLimits DEFAULTS = new ResolverLimits(0, Duration.ZERO, Duration.ZERO);

    /** @throws IllegalArgumentException if one is negative */
    public ResolverLimits {
        if (accounts < 0 || ttl.isNegative() || timeout.isNegative()) {
            throw new IllegalArgumentException("the resolver has limit " + accounts + ", ttl " + ttl + " and timeout "
                    + timeout + "; give positive values, or 0 for the default");
        }
    }
}
