/** The network between replicas: messages in the system account, over the connections that the servers have anyway. */
@NullMarked
package dev.natsbroker.broker.replication.network;

import org.jspecify.annotations.NullMarked;
