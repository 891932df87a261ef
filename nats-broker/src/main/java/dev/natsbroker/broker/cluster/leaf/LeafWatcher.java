package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.PeerTraffic;
import dev.natsbroker.broker.message.SenderInfo;
import dev.natsbroker.broker.protocol.CloseReason;

/** Is notified of leaf nodes that come and go. Called on their event loops: must not wait. Thread-safe. */
public interface LeafWatcher {
    /** Nobody. */
    LeafWatcher NONE = new LeafWatcher() {};

    /** This server has become the hub of a leaf node, whichever of the two has connected. */
    default void extended(Account account) {}

    /** A leaf node has logged in. */
    default void loggedIn(SenderInfo leafNode) {}

    /** A leaf node is rejected about which the auth callout of an account was asked. */
    default void refusedByService(SenderInfo leafNode, Account account, String reason) {}

    /** The connection of a leaf node has ended that had logged in, or was rejected. */
    default void closed(SenderInfo leafNode, PeerTraffic traffic, CloseReason reason) {}
}
