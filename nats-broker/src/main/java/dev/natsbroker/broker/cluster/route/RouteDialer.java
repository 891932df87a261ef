package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.Dialer;
import dev.natsbroker.broker.cluster.PeerSocket;
import org.jspecify.annotations.Nullable;

/** Keeps up the connection to one server of the cluster. Owned by the loop of {@link Routes}. */
final class RouteDialer implements Dialer.Target {
    private final Routes routes;
    private final RouteRequest request;
    private final int attemptsMax;
    private final Dialer dialer;
    /** The server that was there the last time; it gets another id with each start. */
    private @Nullable String serverId;

    /**
     * Connects as {@code request} says.
     *
     * @param serverId the server to connect to, or null if only its address is known
     * @param attemptsMax after how many attempts it gives up
     */
    RouteDialer(Routes routes, RouteRequest request, @Nullable String serverId, int attemptsMax) {
        this.routes = routes;
        this.request = request;
        this.serverId = serverId;
        this.attemptsMax = attemptsMax;
        this.dialer = routes.dialer(this);
    }

    RouteRequest request() {
        return request;
    }

    Dialer dialer() {
        return dialer;
    }

    /** There is the server with this id at the address. */
    void found(String id) {
        serverId = id;
    }

    /** What tells its server from those of other dialers, as far as that is known. */
    String server() {
        return serverId == null ? request.address() : serverId;
    }

    boolean isFor(String id) {
        return id.equals(serverId);
    }

    @Override
    public String host() {
        return request.target();
    }

    @Override
    public int port() {
        return request.port();
    }

    @Override
    public boolean isConnected() {
        return serverId != null && routes.isConnected(serverId, request.slot());
    }

    @Override
    public void connected(PeerSocket socket) {
        routes.opened(socket, request);
    }

    @Override
    public boolean failed(int attempts, String why) {
        boolean goesOn = attempts < attemptsMax;
        String text = "Error trying to connect to route (attempt " + attempts + "): " + why;
        if (request.isConfigured() || attempts == 1 && request.resolved() == null) {
            routes.log().error(text);
        } else {
            routes.log().debug(text);
        }
        if (!goesOn) {
            routes.gaveUp(this);
        }
        return goesOn;
    }
}
