package dev.natsbroker.broker.cluster.gateway;

import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerLimits;
import dev.natsbroker.broker.cluster.PeerSession;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.PeerGrammar;
import dev.natsbroker.broker.protocol.PeerInterest;
import dev.natsbroker.broker.protocol.PeerMessage;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;

/**
 * A connection to a server of another cluster. Messages flow from the soliciting server to the accepting server, and interest flows in the
 * opposite direction. Owned by the connection's event loop.
 */
abstract class Gateway extends PeerSession {
    final Gateways gateways;

    Gateway(PeerConnection connection, Gateways gateways) {
        super(connection);
        this.gateways = gateways;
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
    protected PeerLimits limits() {
        return gateways.limits();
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
        connection.refused(
                RefusalCause.LINK_REJECTED,
                "Gateway Error " + new String(bytes, offset, length, StandardCharsets.UTF_8));
        connection.close(CloseReason.PARSE_ERROR);
    }
}
