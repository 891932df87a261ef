package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.PeerTraffic;
import dev.natsbroker.broker.message.SenderInfo;
import dev.natsbroker.broker.protocol.CloseReason;

/** Is notified when leaf nodes connect and disconnect. Called on their event loops, so it must not block. Thread-safe. */
public interface LeafWatcher {
    /** A watcher that does nothing. */
    LeafWatcher NONE = new LeafWatcher() {};

    /** This server has become the hub of a leaf node, regardless of which side solicited the connection. */
    default void extended(Account account) {}

    /** A leaf node has authenticated. */
    default void loggedIn(SenderInfo leafNode) {}

    /** A leaf node was rejected after the auth callout of an account was consulted. */
    default void rejectedByService(SenderInfo leafNode, Account account, String reason) {}

    /** The connection of an authenticated or rejected leaf node has closed. */
    default void closed(SenderInfo leafNode, PeerTraffic traffic, CloseReason reason) {}
}
