/**
 * The code that routes, gateways and leaf nodes share: server connections, their handshake, and remote interest.
 *
 * <p>Every connection between servers is a {@code PeerConnection} with a {@code PeerSession}, which implements the protocol of its kind. Like a
 * client connection, it gets slow consumer handling from {@code LinkHandler} and PINGs from {@code Liveness}. {@code Dialer} opens it and reconnects,
 * and {@code ServerPool} rotates through a remote's URLs.
 *
 * <ul>
 *   <li>{@code Routes} connect to every server, once for each pool index and each pinned account. They send the interest of the server's clients and
 *       leaf nodes. A received message is never forwarded over another route.
 *   <li>{@code Gateways} have one outbound connection to each cluster, and any number of inbound ones. They send the interest of the whole cluster. A
 *       received message is forwarded over routes, but not to a third cluster.
 *   <li>{@code LeafNodes} have one connection for each account. The hub sends all interest that it knows, and the leaf node its own. A received
 *       message is forwarded like a client's.
 * </ul>
 *
 * <p>The three registries belong to one event loop, and each connection to its own. Interest is sent before any message that was published later,
 * because {@code InterestAnnouncer} puts it in front of what is pending on the same link.
 *
 * <p>A reply can be faster than the interest in it ({@code GatewayReplies}). The news of a new server can get lost ({@code Gossip}). And a queue
 * group member can unsubscribe while its message is on the way. That message may then take any connection, also back ({@code RetryChoice}), marked as
 * being for its group only, and for a limited number of hops ({@code QueueRetry}).
 *
 * <p>A request takes a service import on the server where it enters the cluster. A hub would send it to every server of a leaf node cluster, so these
 * announce their imports as a queue group ({@code LeafLink.importGroupOf}), and only the server that the hub names imports it.
 *
 * <p>On a server without JetStream, each account imports {@code $JS.API.>} from the system account. Requests reach the JetStream servers there, with
 * a header that names the requester.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.cluster;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
