package dev.natsbroker.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.transport.ProxyHeader.State;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.CorruptedFrameException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProxyHeaderTest {
    private static final String SIGNATURE = "0d0a0d0a000d0a515549540a";
    private static final String V4 = "0102030405060708" + "0457107e"; // 1.2.3.4:1111 to 5.6.7.8:4222
    private static final String V6 =
            "20010db8000000000000000000000001" + "20010db8000000000000000000000002" + "0457107e";

    private final ProxyHeader header = new ProxyHeader();

    private State read(byte[] bytes) {
        return header.read(Unpooled.wrappedBuffer(bytes));
    }

    private static byte[] text(String line) {
        return line.getBytes(StandardCharsets.ISO_8859_1);
    }

    private static byte[] binary(String hex) {
        return HexFormat.of()
                .parseHex(SIGNATURE + hex.replace(" ", "").replace("V4", V4).replace("V6", V6));
    }

    private String source() {
        InetSocketAddress source = header.source();
        return source == null ? "unknown" : source.getAddress().getHostAddress() + "|" + source.getPort();
    }

    @ParameterizedTest
    @CsvSource({
        "PROXY TCP4 1.2.3.4 5.6.7.8 1111 4222, 1.2.3.4|1111",
        "PROXY  TCP4 1.2.3.4  5.6.7.8 1111 4222, 1.2.3.4|1111",
        "PROXY TCP4 1.2.3.4 5.6.7.8 65535 0, 1.2.3.4|65535",
        "PROXY TCP6 2001:db8::1 ::2 1111 4222, 2001:db8:0:0:0:0:0:1|1111",
        "PROXY TCP6 ::ffff:1.2.3.4 ::2 1111 4222, 1.2.3.4|1111",
        "PROXY UNKNOWN, unknown",
        "PROXY UNKNOWN 1.2.3.4 what ever, unknown"
    })
    void shouldReadVersionOne(String line, String expected) {
        assertThat(read(text(line + "\r\n"))).isEqualTo(State.COMPLETE);
        assertThat(source()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "21 11 000c V4, 1.2.3.4|1111",
        "21 21 0024 V6, 2001:db8:0:0:0:0:0:1|1111",
        "21 11 0010 V4 03000161, 1.2.3.4|1111",
        "21 11 0026 V4 0000000000000000000000000000000000000000000000000000, 1.2.3.4|1111",
        "20 00 0000, unknown",
        "20 11 000c V4, unknown",
        "20 11 0003 616263, unknown"
    })
    void shouldReadVersionTwo(String hex, String expected) {
        assertThat(read(binary(hex))).isEqualTo(State.COMPLETE);
        assertThat(source()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "PROXY, invalid v1 format",
        "PROXY TCP4 1.2.3.4 5.6.7.8 1111, invalid v1 format",
        "PROXY TCP4 1.2.3.4 5.6.7.8 1111 4222 7, invalid v1 format",
        "PROXY UDP4 1.2.3.4 5.6.7.8 1111 4222, invalid protocol UDP4",
        "PROXY TCP4 ::1 ::1 1111 4222, \"::1\" is not a valid address for TCP4",
        "PROXY TCP6 1.2.3.4 ::1 1111 4222, \"1.2.3.4\" is not a valid address for TCP6",
        "PROXY TCP6 fe80::1%eth0 ::1 1111 4222, \"fe80::1%eth0\" is not a valid address for TCP6",
        "PROXY TCP4 1.2.3 5.6.7.8 1111 4222, \"1.2.3\" is not a valid address for TCP4",
        "PROXY TCP4 1.2.3.4 localhost 1111 4222, \"localhost\" is not a valid address for TCP4",
        "PROXY TCP4 1.2.3.4 5.6.7.8 65536 4222, invalid source port: \"65536\"",
        "PROXY TCP4 1.2.3.4 5.6.7.8 1111 -1, invalid dest port: \"-1\""
    })
    void shouldRejectAWrongVersionOne(String line, String problem) {
        assertThatThrownBy(() -> read(text(line.equals("PROXY") ? "PROXY \r\n" : line + "\r\n")))
                .isInstanceOf(CorruptedFrameException.class)
                .hasMessageContaining("invalid PROXY protocol header: ")
                .hasMessageContaining(problem);
    }

    @ParameterizedTest
    @CsvSource({
        "11 11 000c V4, invalid version 1",
        "23 11 000c V4, unknown command 3",
        "21 12 000c V4, only STREAM protocol supported",
        "21 00 0000, only STREAM protocol supported",
        "21 31 0000, unsupported address family 3",
        "21 11 0004 01020304, address data too short: 4 bytes instead of 12",
        "21 21 000c V4, address data too short: 12 bytes instead of 36"
    })
    void shouldRejectAWrongVersionTwo(String hex, String problem) {
        assertThatThrownBy(() -> read(binary(hex)))
                .isInstanceOf(CorruptedFrameException.class)
                .hasMessageContaining(problem);
    }

    @Test
    void shouldRejectALineThatDoesNotEndInTime() {
        assertThat(read(text("PROXY UNKNOWN " + "x".repeat(91) + "\r\n"))).isEqualTo(State.COMPLETE);

        ProxyHeader other = new ProxyHeader();
        assertThatThrownBy(() -> other.read(Unpooled.wrappedBuffer(text("PROXY UNKNOWN " + "x".repeat(94)))))
                .hasMessageContaining("v1 line too long");
    }

    @Test
    void shouldRejectALineWithoutACarriageReturn() {
        assertThatThrownBy(() -> read(text("PROXY TCP4 1.2.3.4 5.6.7.8 1111 4222\n")))
                .hasMessageContaining("invalid v1 format");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"CONNECT {}\r\n", "PING\r\n", "PUB a 0\r\n\r\n", "proxy TCP4", "PROXIES", "\r\n", "\u0016\u0003"
            })
    void shouldLeaveTheBytesOfAClientAlone(String bytes) {
        assertThat(read(text(bytes + "PING"))).isEqualTo(State.ABSENT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"21 11 0030 V4 00", "21 21 0024 V6", "20 00 0000"})
    void shouldReadBytesOneByOneAndLeaveWhatFollows(String hex) {
        // given
        byte[] start = binary(hex);
        int size = 16 + ((start[14] & 0xFF) << 8 | start[15] & 0xFF);
        ByteBuf all = Unpooled.buffer()
                .writeBytes(start)
                .writeZero(size - start.length)
                .writeBytes(text("PING"));

        // when
        for (int i = 0; i < size - 1; i++) {
            assertThat(header.read(all.readSlice(1))).as("after byte " + i).isEqualTo(State.OPEN);
        }

        // then
        assertThat(header.read(all)).isEqualTo(State.COMPLETE);
        assertThat(all.toString(StandardCharsets.US_ASCII)).isEqualTo("PING");
    }
}
