package dev.natsbroker.broker.account;

import dev.natsbroker.broker.auth.UserIdentity;
import dev.natsbroker.broker.config.PublishRate;
import dev.natsbroker.broker.runtime.RateLimiter;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The rate limiters of an account and of its users, each shared by all their connections to this server. Thread-safe. */
public final class RateLimiters {
    private static final int FIRST_SWEEP = 64;

    /** A user with a rate limit; those without a name count as one. */
    public record LimitedUser(String name, PublishRate rate) {
        /** Returns null if the user has no limit. */
        public static @Nullable LimitedUser of(UserIdentity user) {
            PublishRate rate = user.limits().rate();
            return rate.equals(PublishRate.NONE)
                    ? null
                    : new LimitedUser(user.verified().name(), rate);
        }
    }

    private record Shared(RateLimiter limiter, int connections) {
        Shared plus(int more) {
            return new Shared(limiter, connections + more);
        }
    }

    private final Map<LimitedUser, Shared> users = new ConcurrentHashMap<>();
    private volatile int nextSweep = FIRST_SWEEP;
    private volatile @Nullable RateLimiter ofAccount;

    void limitAccount(PublishRate rate) {
        ofAccount = rate.equals(PublishRate.NONE) ? null : limiterOf(rate);
    }

    /** The limiter of the whole account; null if it has no limit. */
    public @Nullable RateLimiter ofAccount() {
        return ofAccount;
    }

    /** The limiter of {@code user} for one more connection, which must {@link #release} it. */
    public RateLimiter acquire(LimitedUser user, long nowNanos) {
        if (users.size() >= nextSweep) {
            sweep(nowNanos);
        }
        return users.merge(user, new Shared(limiterOf(user.rate()), 1), (known, added) -> known.plus(1))
                .limiter();
    }

    /** A limiter outlives its last connection until it is full, so that reconnecting gains nothing. */
    public void release(LimitedUser user) {
        users.computeIfPresent(user, (key, known) -> known.plus(-1));
    }

    private void sweep(long now) {
        for (LimitedUser user : users.keySet()) {
            users.computeIfPresent(
                    user,
                    (key, known) -> known.connections() == 0 && known.limiter().isFull(now) ? null : known);
        }
        nextSweep = Math.max(FIRST_SWEEP, 2 * users.size());
    }

    private static RateLimiter limiterOf(PublishRate rate) {
        return new RateLimiter(rate.msgsPerSecond(), rate.bytesPerSecond());
    }
}
