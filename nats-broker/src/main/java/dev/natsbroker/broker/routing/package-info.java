/** Routes published messages to their receivers: matching, queue groups and fan-out. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.routing;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
