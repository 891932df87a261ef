/** The code that routes, gateways and leaf nodes share: server connections, their handshake, and remote interest. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.cluster;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
