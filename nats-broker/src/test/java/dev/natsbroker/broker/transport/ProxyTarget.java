package dev.natsbroker.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.fuzz.FuzzTarget;
import dev.natsbroker.broker.fuzz.Reads;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.List;
import java.util.stream.Stream;

/** Both versions of the PROXY protocol's header. */
public final class ProxyTarget implements FuzzTarget {

    private static final String SIGNATURE = "\r\n\r\n\0\r\nQUIT\n";

    @Override
    public Stream<byte[]> seeds() {
        return FuzzTarget.texts(
                "PROXY TCP4 1.2.3.4 5.6.7.8 1111 4222\r\nPING\r\n",
                "PROXY TCP6 2001:db8::1 ::ffff:1.2.3.4 1111 4222\r\n",
                "PROXY UNKNOWN\r\n",
                SIGNATURE + "\40\0\0\0",
                SIGNATURE + "\41\21\0\14" + "\1".repeat(12),
                SIGNATURE + "\41\41\0\50" + "\1".repeat(40) + "PING\r\n");
    }

    @Override
    public boolean accepts(byte[] input) {
        return Reads.sameInAnySplit(input, ProxyTarget::read).startsWith("COMPLETE");
    }

    private static String read(List<byte[]> reads) {
        ProxyHeader header = new ProxyHeader();
        ProxyHeader.State state = ProxyHeader.State.OPEN;
        int consumed = 0;
        try {
            for (byte[] read : reads) {
                ByteBuf bytes = Unpooled.wrappedBuffer(read);
                state = header.read(bytes);
                consumed += bytes.readerIndex();
            }
        } catch (CorruptedFrameException e) {
            return e.getMessage();
        }
        if (state == ProxyHeader.State.ABSENT) {
            assertThat(header.taken()).as("the client's bytes").hasSize(consumed);
        }
        return state + " " + header.source() + " after " + consumed;
    }
}
