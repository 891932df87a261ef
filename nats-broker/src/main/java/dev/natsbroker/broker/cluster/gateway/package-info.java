/** Clusters that are connected to each other, and pass on only what the other one wants. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.cluster.gateway;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
