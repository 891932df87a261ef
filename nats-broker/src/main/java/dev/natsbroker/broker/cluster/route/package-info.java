/** Routes, which connect the servers of a cluster in a full mesh. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.cluster.route;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
