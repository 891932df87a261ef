/** The consensus SPI: replicated logs, and the network between the servers that hold them. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.replication;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
