/** Gateways, which connect clusters into a super-cluster and forward only messages that the remote cluster has interest in. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.cluster.gateway;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
