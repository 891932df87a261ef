/** Servers that extend this one for some of its accounts, and servers that this one extends. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.cluster.leaf;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
