package dev.natsbroker.broker.link;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The socket read that an event loop is processing. Its bytes are decoded from a copy, one slice at a time. A chunk may leave a
 * {@linkplain Gaps gap} for a large payload, so that the socket writes it directly from the read buffer. No gap outlives the read. Owned by
 * the loop.
 */
final class CurrentRead {
    private final byte[] piece = new byte[LoopContext.READ_SIZE];
    private final List<Chunk> borrowers = new ArrayList<>();
    private @Nullable ByteBuf lendable;
    /** The offset of the current slice in the buffer. */
    private int pieceStart;

    /** Payloads of {@code buffer} may be borrowed until {@link #end}, if a socket can write from it. */
    void begin(ByteBuf buffer) {
        lendable = buffer.isDirect() && buffer.isContiguous() ? buffer : null;
    }

    /** Copies the next bytes of {@code buffer} into {@link #piece}, and returns their number. */
    int nextPiece(ByteBuf buffer) {
        int length = Math.min(buffer.readableBytes(), piece.length);
        pieceStart = buffer.readerIndex();
        buffer.readBytes(piece, 0, length);
        return length;
    }

    byte[] piece() {
        return piece;
    }

    /** Leaves a gap in {@code chunk} for these bytes and returns true, if they are part of this read. */
    boolean lend(Chunk chunk, byte[] source, int offset, int count) {
        ByteBuf buffer = lendable;
        if (source != piece || buffer == null) {
            return false;
        }
        if (!chunk.hasGaps()) {
            borrowers.add(chunk);
        }
        chunk.leaveGap(buffer, pieceStart + offset, count);
        return true;
    }

    /** Ends the read, after which the buffer may be overwritten: fills any remaining gaps, for example after an exception. */
    void end() {
        lendable = null;
        for (int i = 0; i < borrowers.size(); i++) {
            borrowers.get(i).fillGaps();
        }
        borrowers.clear();
    }
}
