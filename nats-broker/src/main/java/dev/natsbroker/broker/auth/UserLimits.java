package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.config.AccountLimits;
import dev.natsbroker.broker.config.PublishRate;

/**
 * The limits of a user, in addition to those of its account; -1 means unlimited.
 *
 * @param maxSubscriptions subscriptions of one connection
 * @param maxPayload largest message including headers, in bytes
 * @param expiresSeconds the expiry time, in seconds since 1970; 0 for never
 * @param endsWithAccount whether the expiry is that of the account
 * @param rate how fast all its connections together may publish
 */
public record UserLimits(
        int maxSubscriptions, int maxPayload, long expiresSeconds, boolean endsWithAccount, PublishRate rate) {
    public static final UserLimits NONE = new UserLimits(AccountLimits.UNLIMITED, AccountLimits.UNLIMITED, 0, false);

    /** Creates limits without a rate limit. */
    public UserLimits(int maxSubscriptions, int maxPayload, long expiresSeconds, boolean endsWithAccount) {
        this(maxSubscriptions, maxPayload, expiresSeconds, endsWithAccount, PublishRate.NONE);
    }

    /** Returns a copy with the given rate limit. */
    public UserLimits withRate(PublishRate newRate) {
        return new UserLimits(maxSubscriptions, maxPayload, expiresSeconds, endsWithAccount, newRate);
    }

    /** The smaller of two limits. */
    public static int smaller(int one, int other) {
        return one < 0 ? other : other < 0 ? one : Math.min(one, other);
    }
}
