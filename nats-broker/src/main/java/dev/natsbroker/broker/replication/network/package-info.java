/** The network between replicas: messages in the system account, over the servers' existing connections. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.replication.network;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
