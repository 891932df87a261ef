package dev.natsbroker.broker.config;

/**
 * Connection limits of one account; -1 means unlimited.
 *
 * @param maxConnections client connections of the account
 * @param maxSubscriptions subscriptions of one connection
 * @param maxPayload largest message including headers, in bytes
 * @param maxLeafNodes leaf node connections of the account
 * @param rate how fast all its connections together may publish
 */
public record AccountLimits(
        int maxConnections, int maxSubscriptions, int maxPayload, int maxLeafNodes, PublishRate rate) {

    /** The value that means unlimited. */
    public static final int UNLIMITED = -1;

    /** No limits. */
    public static final AccountLimits NONE =
            new AccountLimits(UNLIMITED, UNLIMITED, UNLIMITED, UNLIMITED, PublishRate.NONE);

    /** Returns a copy with the given rate limit. */
    public AccountLimits withRate(PublishRate newRate) {
        return new AccountLimits(maxConnections, maxSubscriptions, maxPayload, maxLeafNodes, newRate);
    }
}
