package dev.natsbroker.broker.link;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.unix.IovArray;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Writes chunks that have {@linkplain Gaps gaps} directly to a socket. Netty's own queue would need a buffer and an entry for each part, and
 * would retain them beyond the read. Owned by an event loop.
 */
final class GatheringWrites {
    /** The most parts that Linux and macOS accept in one call. */
    private static final int PARTS_MAX = 1024;

    /** Created lazily, because it requires a native transport. */
    private @Nullable IovArray madeParts;

    /**
     * Writes as much as the socket accepts without blocking, and returns the number of bytes. Writes nothing if a handler, such as TLS, must
     * see the bytes first. No other writes may be pending on the socket.
     */
    long write(@Nullable Chunk chunks, ChannelHandlerContext context) {
        if (!(context.channel() instanceof UnixChannel socket)
                || !socket.isActive()
                || context.pipeline().firstContext() != context) {
            return 0;
        }
        IovArray parts = parts();
        long sent = 0;
        Chunk next = chunks;
        while (next != null) {
            parts.clear();
            long length = 0;
            do {
                next.gather(parts);
                length += next.length();
                next = next.next;
            } while (next != null && parts.count() + next.partsMax() <= PARTS_MAX);
            long taken = parts.size() == length ? write(parts, socket) : 0;
            sent += taken;
            if (taken < length) {
                break;
            }
        }
        return sent;
    }

    private static long write(IovArray parts, UnixChannel socket) {
        try {
            return socket.fd().writevAddresses(parts.memoryAddress(0), parts.count());
        } catch (IOException broken) {
            return 0; // the channel's own write fails as well, and closes it
        }
    }

    private IovArray parts() {
        if (madeParts == null) {
            madeParts = new IovArray(PARTS_MAX);
        }
        return madeParts;
    }

    /** Frees the memory; the loop has terminated. */
    void discard() {
        if (madeParts != null) {
            madeParts.release();
            madeParts = null;
        }
    }
}
