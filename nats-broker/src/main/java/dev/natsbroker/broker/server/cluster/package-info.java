/** The service for routes, gateways and leaf nodes. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.server.cluster;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
