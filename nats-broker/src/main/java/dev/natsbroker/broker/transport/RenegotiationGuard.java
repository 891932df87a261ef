package dev.natsbroker.broker.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.function.Consumer;

/**
 * Precedes the TLS handler and closes a connection that starts a renegotiation. TLS 1.2 allows one at any time, and each costs as much as a
 * new connection while bypassing the handshake rate limit. Record types are visible although the records are encrypted: the client's handshake
 * ends with one record after its ChangeCipherSpec (RFC 5246, 7.3), and TLS 1.3, which has no renegotiation, hides the types of later records.
 *
 * <p>Owned by the connection's event loop.
 */
final class RenegotiationGuard extends ChannelInboundHandlerAdapter {
    private static final int HEADER = 5;
    private static final byte CHANGE_CIPHER = 20;
    private static final byte HANDSHAKE = 22;

    private final Consumer<ChannelHandlerContext> onRenegotiation;
    private final byte[] header = new byte[HEADER];
    private int headerLength;
    /** The remaining bytes of the current record. */
    private int remaining;

    private boolean isCipherChanged;
    private boolean isFinished;
    private boolean isEnded;

    /** @param onRenegotiation closes the connection */
    RenegotiationGuard(Consumer<ChannelHandlerContext> onRenegotiation) {
        this.onRenegotiation = onRenegotiation;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object received) {
        ByteBuf bytes = (ByteBuf) received;
        if (isEnded) {
            bytes.release();
        } else if (beginsAgain(bytes)) {
            isEnded = true;
            bytes.release();
            onRenegotiation.accept(context);
        } else {
            context.fireChannelRead(bytes);
        }
    }

    private boolean beginsAgain(ByteBuf bytes) {
        int at = bytes.readerIndex();
        while (at < bytes.writerIndex()) {
            int skipped = Math.min(remaining, bytes.writerIndex() - at);
            at += skipped;
            remaining -= skipped;
            while (remaining == 0 && at < bytes.writerIndex()) {
                header[headerLength++] = bytes.getByte(at++);
                if (headerLength == HEADER) {
                    headerLength = 0;
                    remaining = (header[3] & 0xFF) << 8 | header[4] & 0xFF;
                    if (isSecondHandshake(header[0])) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private boolean isSecondHandshake(byte type) {
        if (type == CHANGE_CIPHER) {
            isCipherChanged = true;
        } else if (type == HANDSHAKE && isCipherChanged) {
            boolean again = isFinished;
            isFinished = true;
            return again;
        }
        return false;
    }
}
