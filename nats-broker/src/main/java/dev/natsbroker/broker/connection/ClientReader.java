package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.link.Inbound;
import dev.natsbroker.broker.protocol.ClientDecoder;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.DecoderState;

/** Decodes the bytes of one client for its session. Owned by the connection's event loop. */
final class ClientReader implements Inbound.Reader {
    private final ClientConnection connection;
    private final ClientDecoder decoder;
    private final DecoderState state;
    private final ClientSession session;

    ClientReader(ClientConnection connection, ClientSession session, ClientDecoder decoder, DecoderState state) {
        this.connection = connection;
        this.session = session;
        this.decoder = decoder;
        this.state = state;
    }

    @Override
    public int decode(byte[] bytes, int from, int to, boolean hasMore) {

        int used = decoder.decode(session, state, bytes, from, to, hasMore);
        session.endOfRead();
        return used;
    }

    @Override
    public boolean isWaiting() {
        return !session.isDecoding();
    }

    @Override
    public boolean isClosing() {
        return connection.isClosing();
    }

    @Override
    public boolean allowsCoalescing() {
        return true;
    }

    @Override
    public void stalled(long nanos) {
        connection.countStall(nanos);
    }

    @Override
    public void ended() {
        connection.close(CloseReason.CLIENT_CLOSED);
    }
}
