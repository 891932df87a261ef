package dev.natsbroker.broker.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/** A channel without a socket that counts its buffers. It ends like a connection: at the first error, or with its input. */
public final class CountedChannel {

    /** The bytes that came out of the last handler, and whether an error followed them. */
    public record Outcome(long length, long checksum, boolean isRejected) {}

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(false);
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final List<Throwable> errors = new ArrayList<>();
    private final CRC32C checksum = new CRC32C();
    private long length;
    private boolean hasEnded;

    public ChannelPipeline pipeline() {
        return channel.pipeline();
    }

    /** Passes the reads to the handlers, and closes. Fails for an error that is not theirs, and for a buffer that is left. */
    public Outcome receive(List<byte[]> reads, Predicate<Throwable> isOwnError) {
        channel.config().setAllocator(allocator);
        channel.pipeline().addLast(new Receiver());
        for (int i = 0; i < reads.size() && !hasEnded; i++) {
            channel.writeInbound(allocator.heapBuffer(reads.get(i).length).writeBytes(reads.get(i)));
        }
        channel.finishAndReleaseAll();
        if (!errors.isEmpty() && !isOwnError.test(errors.get(0))) {
            throw new AssertionError("not an error of the parser", errors.get(0));
        }
        assertThat(allocator.metric().usedHeapMemory() + allocator.metric().usedDirectMemory())
                .as("bytes of unreleased buffers")
                .isZero();
        return new Outcome(length, checksum.getValue(), !errors.isEmpty());
    }

    private final class Receiver extends SimpleChannelInboundHandler<ByteBuf> {

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
            if (!hasEnded) {
                length += bytes.readableBytes();
                checksum.update(bytes.nioBuffer());
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (!hasEnded) {
                errors.add(cause);
            }
            hasEnded = true;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            hasEnded |= event instanceof ChannelInputShutdownEvent;
        }
    }
}
