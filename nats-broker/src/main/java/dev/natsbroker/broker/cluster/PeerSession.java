package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.config.CompressionMode;
import dev.natsbroker.broker.config.CompressionOptions;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ControlLines;
import dev.natsbroker.broker.protocol.PeerOperations;
import dev.natsbroker.broker.protocol.ProtocolError;
import dev.natsbroker.broker.refusal.RefusalCause;
import org.jspecify.annotations.Nullable;

/** Handles the protocol operations of another server, depending on the connection type. Called on the connection's event loop. */
public abstract class PeerSession implements PeerOperations {

    protected final PeerConnection connection;
    private boolean isDeciding;

    /** The session of {@code connection}. */
    protected PeerSession(PeerConnection connection) {
        this.connection = connection;
    }
    /** The connection that the operations come from. */
    public final PeerConnection connection() {
        return connection;
    }

    /** The limits that currently apply to this kind of connection. */
    protected abstract PeerLimits limits();

    /** The compression that is currently configured for this connection. */
    public CompressionOptions compressionOptions() {
        return CompressionOptions.of(CompressionMode.OFF);
    }

    /** The socket is open and TLS, if used, is established, so the first lines may be sent. */
    public abstract void opened();

    /** TLS is established, after the first lines were exchanged in plain text. */
    public void secured() {
        // Only the soliciting server has to act on this.
    }

    /** The handshake did not complete in time. */
    public void handshakeTimedOut() {
        ProtocolError error = ProtocolError.AUTHENTICATION_TIMEOUT;
        RefusalCause cause = connectRequired() && !isDecoding() ? RefusalCause.LOGIN_UNDECIDED : error.cause();
        String detail = connectRequired() ? "" : ": the other server has not answered in time; no login was rejected";
        connection.fail(error.text(), CloseReason.AUTHENTICATION_TIMEOUT, cause.of(error.text() + detail));
    }

    /** A server sends such an error when it has waited too long. It has not tried to log in, so no login has failed. */
    @Override
    public final void onHandshakeAbandoned() {
        CloseReason reason = CloseReason.STALE_CONNECTION;
        connection.fail(
                ProtocolError.AUTHORIZATION_VIOLATION.text(), // what nats-server answers
                reason,
                reason.cause()
                        .of(
                                "The other server gave up the handshake before it logged in: its log says why. If it timed out,"
                                        + " check the load of both servers and the network between them"));
    }

    /** Suspends decoding of the remote server's input while a decision is pending. */
    protected final void decide() {
        isDeciding = true;
    }

    /** Resumes decoding after the decision. */
    protected final void decided() {
        isDeciding = false;
    }

    @Override
    public boolean isDecoding() {
        return !connection.isClosing() && !isDeciding;
    }

    /** Whether the connection is closed or closing. Any thread. */
    public final boolean isClosing() {
        return connection.isClosing();
    }

    /** Parses the JSON of INFO or CONNECT; if it is invalid, closes the connection and returns null. */
    protected final @Nullable PeerHandshake read(String verb, byte[] bytes, int offset, int length) {
        connection.greetedWith(bytes, offset, length);
        PeerHandshake said = PeerHandshake.read(bytes, offset, length);
        if (said == null) {
            onMalformed(verb + " that is not a JSON object");
        }
        return said;
    }

    @Override
    public final int maxControlLine() {
        return limits().maxControlLine();
    }

    @Override
    public final int maxConnectLine() {
        return limits().maxConnectLine();
    }

    @Override
    public int maxPayload() {
        return limits().maxPayload();
    }

    @Override
    public void onPing() {
        connection.send(ControlLines.PONG);
    }

    @Override
    public void onPong() {
        connection.pong();
    }

    @Override
    public void onViolation(ProtocolError error) {
        connection.fail(error);
    }

    @Override
    public void onMalformed(String problem) {
        connection.closeFor(CloseReason.PROTOCOL_VIOLATION, problem); // without sending an error
    }

    /** The connection has closed. Called once. */
    public abstract void ended(CloseReason reason);
}
