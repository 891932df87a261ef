package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ControlLines;
import dev.natsbroker.broker.protocol.PeerOperations;
import dev.natsbroker.broker.protocol.ProtocolError;

/** What the operations of another server mean: this depends on how the servers are connected. Called on the connection's event loop. */
public interface PeerSession extends PeerOperations {
    /** The connection that the operations come from. */
    PeerConnection connection();

    /** The socket is open, and TLS is established where it is in use: the first lines may leave. */
    void opened();

    /** TLS is established, after the first lines were exchanged in plain text. */
    default void secured() {
        // Only who has connected goes on by itself.
    }

    /** The servers have not got to know each other in time. */
    default void handshakeTimedOut() {
        connection().fail(ProtocolError.AUTHENTICATION_TIMEOUT);
    }

    @Override
    default void onPing() {
        connection().send(ControlLines.PONG);
    }

    @Override
    default void onPong() {
        connection().pong();
    }

    @Override
    default void onViolation(ProtocolError error) {
        connection().fail(error);
    }

    @Override
    default void onMalformed(String problem) {
        connection().endMalformed(problem);
    }

    /** The connection has ended. Called once. */
    void ended(CloseReason reason);
}
