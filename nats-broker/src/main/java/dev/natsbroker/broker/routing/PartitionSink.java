package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Subscription;

/** This server as a member of one of the {@link dev.natsbroker.broker.message.PartitionGroups}. Thread-safe; nothing is allocated. */
public interface PartitionSink extends MessageSink {
    /** The account of the partitioned stream. */
    Account account();

    /** False for a request that has the right prefix, which the partition answers by itself. */
    default boolean takes(Message message) {
        return true;
    }

    /** Whether the publisher has to find the partition itself, and gets "no responders". */
    boolean refuses(Message message);

    /**
     * Begins the message for the partition.
     *
     * @param published has the subject in the account of the stream
     * @return false if that is no subject of the stream
     */
    boolean address(Message published, OutboundMessage routed);

    @Override
    default boolean isInternal() {
        return true;
    }

    @Override
    default boolean deliver(Message message, Subscription subscription, DeliveryBatch batch) {
        throw new IllegalStateException("The way to a partition needs a router");
    }
}
