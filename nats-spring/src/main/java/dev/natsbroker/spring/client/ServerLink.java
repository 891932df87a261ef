package dev.natsbroker.spring.client;

import dev.natsbroker.spring.client.wire.ConnectionName;
import dev.natsbroker.spring.support.Denials;
import io.nats.client.Connection;
import io.nats.client.ForceReconnectOptions;
import io.nats.client.api.ServerInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a {@code Producer} has to know of its connection to a server. It asks the connection, because jnats calls its listeners late, and on a
 * thread that the application can block. Guarded by the producer's lock, except for {@link #roundTrip}.
 */
public final class ServerLink {
    private static final Logger log = LoggerFactory.getLogger(ServerLink.class);
    /** jnats would notice a server that has vanished only after minutes of unanswered pings, when the delivery timeout is over. */
    private static final Duration DEAD_AFTER = Duration.ofSeconds(30);

    private final Connection connection;
    /** Of the socket on which the producer sends; null before the first. */
    private @Nullable ServerInfo adopted;

    private @Nullable ServerInfo found;
    private @Nullable String lastError;

    public ServerLink(Connection connection) {
        this.connection = connection;
        this.lastError = connection.getLastError();
    }

    public boolean isClosed() {
        return connection.getStatus() == Connection.Status.CLOSED;
    }

    /** Whether there is a connection, and it is the one that the producer has adopted. */
    public boolean isUp() {
        return connection.getStatus() == Connection.Status.CONNECTED && isAdopted(connection.getServerInfo());
    }

    /** Whether there is a connection that the producer has yet to {@link #adopt}. */
    public boolean isNew() {
        ServerInfo info = connection.getServerInfo();
        if (isAdopted(info) || connection.getStatus() != Connection.Status.CONNECTED) {
            return false;
        }
        found = info;
        return true;
    }

    public void adopt() {
        adopted = found;
    }

    /** A server also sends its info on an open socket, when its cluster changes. */
    @SuppressWarnings("ReferenceEquality")
    private boolean isAdopted(ServerInfo info) {
        return info == adopted
                || (adopted != null
                        && info.getClientId() == adopted.getClientId()
                        && info.getServerId().equals(adopted.getServerId()));
    }

    /** The subject of a publish that the server has denied since the last call, if that was its latest error. */
    @SuppressWarnings({"ReferenceEquality", "StringEquality"}) // each error is a new object
    public @Nullable String takeDeniedSubject() {
        String error = connection.getLastError();
        if (error == null || error == lastError) {
            return null;
        }
        lastError = error;
        return Denials.publishSubjectIn(error);
    }

    /** Blocks until the server has read all that was sent. Reconnects if nothing at all arrives for too long, in the real time of the network. */
    @SuppressWarnings("ReferenceEquality")
    public void roundTrip() {
        ServerInfo info = connection.getServerInfo();
        long received = connection.getStatistics().getInMsgs();
        long start = System.nanoTime();
        try {
            Flushes.flush(connection, DEAD_AFTER);
        } catch (TimeoutException e) {
            boolean isDead = System.nanoTime() - start >= DEAD_AFTER.toNanos()
                    && connection.getStatus() == Connection.Status.CONNECTED
                    && connection.getServerInfo() == info
                    && connection.getStatistics().getInMsgs() == received;
            if (isDead) {
                reconnect();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void reconnect() {
        String name = ConnectionName.in(connection.getOptions());
        log.warn(
                "NATS connection '{}': the server has not answered publishes or a ping for {} s; reconnecting",
                name,
                DEAD_AFTER.toSeconds());
        try {
            connection.forceReconnect(ForceReconnectOptions.FORCE_CLOSE_INSTANCE);
        } catch (IOException e) {
            log.warn("NATS connection '{}' failed to reconnect", name, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
