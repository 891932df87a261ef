/** What routes, gateways and leaf nodes have in common: connections to other servers, how they begin, and who listens there. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.cluster;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
