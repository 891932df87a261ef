package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.config.CompressionMode;
import dev.natsbroker.broker.config.CompressionOptions;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ControlLines;
import dev.natsbroker.broker.protocol.PeerOperations;
import dev.natsbroker.broker.protocol.ProtocolError;

/** Handles the protocol operations of another server, depending on the connection type. Called on the connection's event loop. */
public interface PeerSession extends PeerOperations {
    /** The connection that the operations come from. */
    PeerConnection connection();

    /** The compression that is currently configured for this connection. */
    default CompressionOptions compressionOptions() {
        return CompressionOptions.of(CompressionMode.OFF);
    }

    /** The socket is open and TLS, if used, is established, so the first lines may be sent. */
    void opened();

    /** TLS is established, after the first lines were exchanged in plain text. */
    default void secured() {
        // Only the soliciting server has to act on this.
    }

    /** The handshake did not complete in time. */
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

    /** The connection has closed. Called once. */
    void ended(CloseReason reason);
}
