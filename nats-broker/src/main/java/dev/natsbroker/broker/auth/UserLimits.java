package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.config.AccountLimits;

/**
 * The limits of a user, in addition to those of its account; -1 means unlimited.
 *
 * @param maxSubscriptions subscriptions of one connection
 * @param maxPayload largest message including headers, in bytes
 * @param expiresSeconds the expiry time, in seconds since 1970; 0 for never
 * @param endsWithAccount whether the expiry is that of the account
 */
public record UserLimits(int maxSubscriptions, int maxPayload, long expiresSeconds, boolean endsWithAccount) {
    public static final UserLimits NONE = new UserLimits(AccountLimits.UNLIMITED, AccountLimits.UNLIMITED, 0, false);

    /** The smaller of two limits. */
    public static int smaller(int one, int other) {
        return one < 0 ? other : other < 0 ? one : Math.min(one, other);
    }
}
