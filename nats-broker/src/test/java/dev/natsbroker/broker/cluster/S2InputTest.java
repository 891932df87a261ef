package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.s2.S2Encoder;
import dev.natsbroker.broker.s2.S2Level;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Back-pressure on input that is much larger than its bytes on the wire. */
class S2InputTest {
    private static final int CHUNKS = 200;

    private final Queue<Runnable> turns = new ArrayDeque<>();
    private final Receiver receiver = new Receiver();

    @AutoClose
    private final EmbeddedChannel channel = new EmbeddedChannel(new S2Input(turns::add, () -> true), receiver);

    private void receiveAllInOneRead() {
        S2Encoder encoder = new S2Encoder();
        int length = encoder.encode(S2Encoder.INPUT_MAX, S2Level.FAST);
        ByteBuf read = Unpooled.buffer().writeBytes(S2Encoder.identifier());
        for (int i = 0; i < CHUNKS; i++) {
            read.writeBytes(encoder.output(), 0, length);
        }
        channel.writeInbound(read);
        channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    }

    private void runTurns() {
        while (!turns.isEmpty()) {
            turns.remove().run();
        }
    }

    @Test
    void shouldPauseWithItsReceiverAndEndAfterTheLastByte() {
        receiver.stalls = true;
        receiveAllInOneRead();
        runTurns();
        assertThat(receiver.bytes).isEqualTo(LoopContext.READ_SIZE);

        receiver.stalls = false;
        channel.config().setAutoRead(true);
        runTurns();

        assertThat(receiver.bytesAtEnd).isEqualTo(CHUNKS * S2Encoder.INPUT_MAX);
    }

    @Test
    void shouldLetOtherConnectionsRunInBetween() {
        receiveAllInOneRead();
        assertThat(receiver.bytes).isEqualTo(2 << 20);
        assertThat(channel.config().isAutoRead()).isFalse();

        runTurns();

        assertThat(receiver.bytesAtEnd).isEqualTo(CHUNKS * S2Encoder.INPUT_MAX);
    }

    private static final class Receiver extends ChannelInboundHandlerAdapter {
        private boolean stalls;
        private int bytes;
        private int bytesAtEnd;

        @Override
        public void channelRead(ChannelHandlerContext context, Object received) {
            bytes += ((ByteBuf) received).readableBytes();
            ReferenceCountUtil.release(received);
            context.channel().config().setAutoRead(!stalls);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            bytesAtEnd = bytes;
        }
    }
}
