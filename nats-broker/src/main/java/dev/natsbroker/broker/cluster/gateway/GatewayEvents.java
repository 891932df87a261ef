package dev.natsbroker.broker.cluster.gateway;

import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.routing.MatchCache;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The interface between the gateways and the routes of the cluster. Must not block. */
public interface GatewayEvents {
    /** The gateway addresses of this cluster's servers, this server first, as {@code host:port}. Any thread. */
    List<String> gatewayUrls();

    /** Whether JetStream would mistake a server of another cluster with this name for one of this cluster. Any thread. */
    boolean isTaken(String serverName);

    /** A cluster was discovered that is not configured here. Called on one event loop. */
    void clusterFound(String name, List<String> urls);

    /**
     * The route to the server that {@code reply} names, unless that server's interest in it is already known. Any thread.
     *
     * @param reply a reply from another cluster, whose subject still has the gateway prefix
     */
    @Nullable
    LinkSink linkForReply(Message reply, MatchCache receivers);
}
