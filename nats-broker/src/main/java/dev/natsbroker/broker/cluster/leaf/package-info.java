/** Leaf node connections, inbound and solicited, which extend a hub for some of its accounts. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.cluster.leaf;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
