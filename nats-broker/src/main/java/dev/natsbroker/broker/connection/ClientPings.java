package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.link.Liveness;
import dev.natsbroker.broker.protocol.ProtocolError;

/** Sends the liveness PINGs of a NATS client. Owned by the connection's event loop. */
record ClientPings(ClientConnection connection, ClientSession session, Clients clients) implements Liveness.Target {

    @Override
    public long pingIntervalNanos() {
        return connection.settings().pingIntervalNanos();
    }

    @Override
    public int pingMax() {
        return clients.settings().pingMax();
    }

    @Override
    public void pingTimerFired() {
        clients.debug(connection, "Client Ping Timer");
    }

    @Override
    public boolean wasThrottled() {
        return connection.throttle().takeWasPaused();
    }

    @Override
    public void sendPing() {
        session.sendPing();
        connection.flush();
    }

    @Override
    public void closeAsStale() {
        session.fail(ProtocolError.STALE_CONNECTION);
        connection.flush();
    }
}
