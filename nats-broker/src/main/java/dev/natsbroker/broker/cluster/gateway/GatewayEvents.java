package dev.natsbroker.broker.cluster.gateway;

import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.routing.MatchCache;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What gateways and the other servers of the cluster have to know of each other. Must not wait. */
public interface GatewayEvents {
    /** Where other clusters reach the servers of this one, this server first, as {@code host:port}. Any thread. */
    List<String> gatewayUrls();

    /** There is another cluster that nobody has configured here. Called on one event loop. */
    void clusterFound(String name, List<String> urls);

    /**
     * The route to the server that {@code reply} names, unless that server's interest in it is known already. Any thread.
     *
     * @param reply from another cluster, with the names still before its subject
     */
    @Nullable
    LinkSink missingWayOf(Message reply, MatchCache receivers);
}
