/**
 * The JetStream API, {@code $JS.API}: handles requests on a lane of its own.
 *
 * <p>A single server and a cluster share one set of API handlers, so that the two cannot behave differently. The handlers create, update, delete,
 * restore and list streams through the port {@code StreamAdmin}. {@code LocalStreamAdmin} decides in the account's registry, and
 * {@code ClusterStreamAdmin} in the catalog of the meta group. Both check a configuration with {@code StreamAdmission}. Each {@code ApiEndpoint}
 * declares which server of a cluster responds: the stream's leader, the meta leader, or all.
 *
 * <p>Requests are served round robin by account and connection ({@code ApiQueue}), and a separate thread writes large responses.
 *
 * <p>In a cluster, every server gets every API request, in the client's account, and {@code ClusterDispatch} decides which one responds. A request
 * therefore never overtakes the subscription for its response. A request that changes something must not run twice. So a new leader executes a
 * waiting one only when all servers that were online at its arrival confirm that they have not.
 *
 * <p>If one account fills a queue, those that use little of it may exceed its limit by a quarter.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.api;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
