package dev.natsbroker.broker.link;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.unix.IovArray;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Writes chunks that have {@linkplain Gaps gaps} straight to a socket. Netty's own queue would need a buffer and an entry for each part, and
 * would keep them beyond the read. Owned by an event loop.
 */
final class GatheringWrites {
    /** What Linux and macOS take in one call. */
    private static final int PARTS_MAX = 1024;

    /** Made at its first use, because it needs a native transport. */
    private @Nullable IovArray madeParts;

    /**
     * Writes as much as the socket takes at once, and returns the number of bytes. That is none if a handler has to see the bytes first, as
     * for TLS. Nothing else may wait for the socket.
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

    /** Frees the memory; the loop has ended. */
    void discard() {
        if (madeParts != null) {
            madeParts.release();
            madeParts = null;
        }
    }
}
