package dev.natsbroker.broker.cluster.gateway;

import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerSession;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.PeerGrammar;
import dev.natsbroker.broker.protocol.PeerInterest;
import dev.natsbroker.broker.protocol.PeerMessage;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a server of another cluster. Messages go from the server that has connected to the one that was connected to, and what is wanted
 * is said the other way. Owned by the connection's event loop.
 */
abstract class Gateway implements PeerSession {
    private final PeerConnection connection;
    private final Gateways gateways;
    private boolean isDeciding;

    Gateway(PeerConnection connection, Gateways gateways) {
        this.connection = connection;
        this.gateways = gateways;
    }

    @Override
    public PeerConnection connection() {
        return connection;
    }

    Gateways gateways() {
        return gateways;
    }

    boolean isClosing() {
        return connection.isClosing();
    }

    /** Waits for a decision; the other server's further lines have to wait, too. */
    void decide() {
        isDeciding = true;
    }

    /** The decision was made. */
    void decided() {
        isDeciding = false;
    }

    /** Reads the JSON of INFO or CONNECT; ends the connection and returns null if it is none. */
    @Nullable
    PeerHandshake read(String verb, byte[] bytes, int offset, int length) {
        PeerHandshake said = PeerHandshake.read(bytes, offset, length);
        if (said == null) {
            onMalformed(verb + " that is no JSON object");
        }
        return said;
    }

    @Override
    public PeerGrammar grammar() {
        return PeerGrammar.GATEWAY;
    }

    @Override
    public int maxControlLine() {
        return gateways.maxControlLine();
    }

    @Override
    public int maxPayload() {
        return gateways.maxPayload();
    }

    @Override
    public boolean isDecoding() {
        return !connection.isClosing() && !isDeciding;
    }

    @Override
    public void onInterest(PeerInterest interest) {
        onMalformed("interest from a server that has connected");
    }

    @Override
    public void onInterestEnded(PeerInterest interest) {
        onMalformed("interest from a server that has connected");
    }

    @Override
    public void onAccountInterest(byte[] account, boolean isWanted) {
        onMalformed("interest from a server that has connected");
    }

    @Override
    public void onMessage(PeerMessage message) {
        onMalformed("message from a server that was connected to");
    }

    @Override
    public void onError(byte[] bytes, int offset, int length) {
        gateways.log()
                .error(connection.label() + "Gateway Error "
                        + new String(bytes, offset, length, StandardCharsets.UTF_8));
        connection.close(CloseReason.PARSE_ERROR);
    }
}
