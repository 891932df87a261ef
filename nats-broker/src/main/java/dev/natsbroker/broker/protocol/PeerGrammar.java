package dev.natsbroker.broker.protocol;

/** The syntax variants of operations between servers: each kind of link omits the fields that are constant for it. */
public enum PeerGrammar {
    /** A route that carries several accounts. */
    ROUTE(true, true),
    /** A dedicated route for one account, whose lines omit the account. */
    ACCOUNT_ROUTE(false, true),
    /** A gateway connection. */
    GATEWAY(true, false),
    /** A leaf node connection, which belongs to one account. */
    LEAF(false, false);

    private final boolean account;
    private final boolean origin;

    PeerGrammar(boolean account, boolean origin) {
        this.account = account;
        this.origin = origin;
    }

    /** Whether lines name the account. */
    boolean namesAccount() {
        return account;
    }

    /** Whether lines about leaf nodes ({@code LS+}, {@code LMSG}) name the cluster that they belong to. */
    boolean namesOrigin() {
        return origin;
    }
}
