/** The servers of one cluster, each of which is connected to all others. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.cluster.route;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
