package dev.natsbroker.broker.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TlsInputTest {
    private static final String FULL_RECORD = "x".repeat(16 << 10);

    private final List<Object> received = new ArrayList<>();
    private final EmbeddedChannel channel =
            new EmbeddedChannel(new TlsInput(), new SimpleChannelInboundHandler<ByteBuf>() {
                @Override
                protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
                    received.add(bytes.toString(US_ASCII));
                }

                @Override
                public void userEventTriggered(ChannelHandlerContext context, Object event) {
                    received.add(event);
                }
            });

    @Test
    void shouldJoinTheLargeRecordsOfARead() {
        read("PING");
        for (int i = 0; i < 9; i++) {
            read(FULL_RECORD);
        }
        read("rest");
        channel.pipeline().fireChannelReadComplete();

        assertThat(received).containsExactly("PING", FULL_RECORD.repeat(8), FULL_RECORD + "rest");
    }

    @Test
    void shouldPassAllInputBeforeItsEnd() {
        read(FULL_RECORD);
        channel.pipeline().fireUserEventTriggered(SslCloseCompletionEvent.SUCCESS);

        assertThat(received).containsExactly(FULL_RECORD, ChannelInputShutdownEvent.INSTANCE);
    }

    private void read(String record) {
        channel.pipeline().fireChannelRead(Unpooled.copiedBuffer(record, US_ASCII));
    }
}
