package dev.natsbroker.broker.cluster.gateway;

import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerSession;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.PeerGrammar;
import dev.natsbroker.broker.protocol.PeerInterest;
import dev.natsbroker.broker.protocol.PeerMessage;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a server of another cluster. Messages flow from the soliciting server to the accepting server, and interest flows in the
 * opposite direction. Owned by the connection's event loop.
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

    /** Suspends decoding of the remote server's input while a decision is pending. */
    void decide() {
        isDeciding = true;
    }

    /** Resumes decoding after the decision. */
    void decided() {
        isDeciding = false;
    }

    /** Parses the JSON of INFO or CONNECT; if it is invalid, closes the connection and returns null. */
    @Nullable
    PeerHandshake read(String verb, byte[] bytes, int offset, int length) {
        PeerHandshake said = PeerHandshake.read(bytes, offset, length);
        if (said == null) {
            onMalformed(verb + " that is not a JSON object");
        }
        return said;
    }

    /** Closes the connection if the remote server has the name of a server of this cluster; returns whether it did. */
    boolean rejectsName(PeerHandshake said) {
        boolean isTaken = gateways.events().isTaken(said.serverName());
        if (isTaken) {
            connection.fail(
                    "Remote server has a duplicate name: " + Subjects.quote(said.serverName()),
                    CloseReason.DUPLICATE_SERVER_NAME);
        }
        return isTaken;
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
        onMalformed("unexpected interest on an inbound gateway connection");
    }

    @Override
    public void onInterestEnded(PeerInterest interest) {
        onMalformed("unexpected interest on an inbound gateway connection");
    }

    @Override
    public void onAccountInterest(byte[] account, boolean isWanted) {
        onMalformed("unexpected interest on an inbound gateway connection");
    }

    @Override
    public void onMessage(PeerMessage message) {
        onMalformed("unexpected message on an outbound gateway connection");
    }

    @Override
    public void onError(byte[] bytes, int offset, int length) {
        gateways.log()
                .error(connection.label() + "Gateway Error "
                        + new String(bytes, offset, length, StandardCharsets.UTF_8));
        connection.close(CloseReason.PARSE_ERROR);
    }
}
