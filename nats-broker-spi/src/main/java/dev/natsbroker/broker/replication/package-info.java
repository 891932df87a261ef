/** The ports of consensus: logs that several servers agree on, and the network between these servers. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.replication;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
