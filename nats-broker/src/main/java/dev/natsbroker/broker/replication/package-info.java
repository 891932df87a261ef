/** The ports of consensus: logs that several servers agree on, and the network between these servers. */
@NullMarked
package dev.natsbroker.broker.replication;

import org.jspecify.annotations.NullMarked;
