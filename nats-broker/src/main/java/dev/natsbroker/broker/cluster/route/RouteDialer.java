package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.Dialer;
import dev.natsbroker.broker.cluster.PeerSocket;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Maintains the route to one server of the cluster. Owned by the loop of {@link Routes}. */
final class RouteDialer implements Dialer.Target {
    private final Routes routes;
    private final RouteRequest request;
    private final IntSupplier attemptsMax;
    private final Dialer dialer;
    /** The ID of the server last seen at the address; it changes on each restart. */
    private @Nullable String serverId;

    /**
     * Creates a dialer for {@code request}.
     *
     * @param serverId the server to connect to, or null if only its address is known
     * @param attemptsMax the maximum number of attempts, which a reload may change
     */
    RouteDialer(Routes routes, RouteRequest request, @Nullable String serverId, IntSupplier attemptsMax) {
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

    /** Records the ID of the server at the address. */
    void found(String id) {
        serverId = id;
    }

    /** A key that distinguishes this dialer's server from those of other dialers, as far as it is known. */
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
        boolean goesOn = attempts < attemptsMax.getAsInt();
        String text = "Error trying to connect to route (attempt " + attempts + "): " + why;
        if (request.isConfigured() || attempts == 1 && request.resolved() == null) {
            routes.log().write(dialer.levelOfFailure(), text);
        } else {
            routes.log().debug(text);
        }
        if (!goesOn) {
            routes.gaveUp(this);
        }
        return goesOn;
    }
}
