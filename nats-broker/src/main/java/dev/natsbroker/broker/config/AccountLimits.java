package dev.natsbroker.broker.config;

/**
 * Connection limits of one account; -1 means unlimited.
 *
 * @param maxConnections client connections of the account
 * @param maxSubscriptions subscriptions of one connection
 * @param maxPayload largest message including headers, in bytes
 * @param maxLeafNodes leaf node connections of the account
 */
public record AccountLimits(int maxConnections, int maxSubscriptions, int maxPayload, int maxLeafNodes) {

    /** The value that means unlimited. */
    public static final int UNLIMITED = -1;

    /** No limits. */
    public static final AccountLimits NONE = new AccountLimits(UNLIMITED, UNLIMITED, UNLIMITED, UNLIMITED);
}
