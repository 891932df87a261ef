package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.link.LinkHandler;
import dev.natsbroker.broker.link.LoopContext;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The read buffers of a connection whose first handler retains its input until a TLS record or a frame is complete, so that it cannot use the
 * loop's shared buffer. Owned by the connection's event loop.
 */
@SuppressWarnings("deprecation") // the interface requires Handle
final class KeptReadBuffers extends AdaptiveRecvByteBufAllocator {
    private final Channel channel;
    private @Nullable LinkHandler connection;

    KeptReadBuffers(Channel channel) {
        super(1 << 10, 4 << 10, LoopContext.READ_SIZE);
        this.channel = channel;
        maxMessagesPerRead(1);
    }

    @Override
    public Handle newHandle() {
        return new LimitedHandle((ExtendedHandle) super.newHandle());
    }

    private int limit(int bytes) {
        if (connection == null) {
            connection = channel.pipeline().get(LinkHandler.class);
        }
        return connection == null ? bytes : connection.loop().limitRead(bytes);
    }

    private final class LimitedHandle extends RecvByteBufAllocator.DelegatingHandle implements ExtendedHandle {
        LimitedHandle(ExtendedHandle adaptive) {
            super(adaptive);
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            return allocator.ioBuffer(limit(guess()));
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
            return ((ExtendedHandle) delegate()).continueReading(maybeMoreData);
        }
    }
}
