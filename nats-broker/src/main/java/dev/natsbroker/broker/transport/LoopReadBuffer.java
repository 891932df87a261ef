package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.link.ReadSize;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;

/**
 * One read buffer for all connections of an event loop: a connection needs it only while its bytes are decoded, so an idle connection holds
 * none. Each read is processed before the next one starts. Owned by the loop.
 */
final class LoopReadBuffer {
    private final LoopContext loop;
    private ByteBuf shared = allocate(LoopContext.READ_SIZE);

    LoopReadBuffer(LoopContext loop) {
        this.loop = loop;
    }

    private static ByteBuf allocate(int capacity) {
        return Unpooled.unreleasableBuffer(Unpooled.directBuffer(capacity, capacity));
    }

    /** Makes {@code channel} read into this buffer; must be called before its first read. */
    void shareWith(Channel channel) {
        ReadSize size = new ReadSize();
        channel.attr(ReadSize.KEY).set(size);
        channel.config().setRecvByteBufAllocator(new Reads(size));
    }

    /** Netty reads up to the end of a buffer, so a smaller read starts at a later offset. */
    private ByteBuf withSpace(int bytes) {
        if (shared.capacity() < bytes) {
            ByteBuf larger = allocate(bytes);
            release();
            shared = larger;
        }
        int start = shared.capacity() - bytes;
        return shared.setIndex(start, start);
    }

    void release() {
        shared.unwrap().release();
    }

    private final class Reads extends DefaultMaxMessagesRecvByteBufAllocator {
        private final ReadSize size;

        Reads(ReadSize size) {
            super(1);
            this.size = size;
        }

        @Override
        @SuppressWarnings("deprecation") // the superclass requires Handle
        public Handle newHandle() {
            return new MaxMessageHandle() {
                @Override
                public int guess() {
                    return size.bytes();
                }

                @Override
                public ByteBuf allocate(ByteBufAllocator allocator) {
                    return withSpace(loop.limitRead(size.bytes()));
                }
            };
        }
    }
}
