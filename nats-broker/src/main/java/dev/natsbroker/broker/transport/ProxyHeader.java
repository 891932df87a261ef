package dev.natsbroker.broker.transport;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Parses the PROXY protocol header, which carries the client's address, in either version:
 *
 * <pre>
 * version 1: PROXY TCP4|TCP6 source destination port port CRLF   (at most 107 bytes; or PROXY UNKNOWN ... CRLF)
 * version 2: signature (12) | version, command (1) | family, protocol (1) | size (2) | addresses, further fields (size)
 * </pre>
 *
 * <p>The header is optional, and a client may begin with fewer bytes than the signature has. That rules out Netty's
 * {@code HAProxyMessageDecoder}, which waits for 12 bytes before it decides: a PING has 6.
 *
 * <p>Owned by the connection's event loop.
 *
 * @see <a href="https://www.haproxy.org/download/3.0/doc/proxy-protocol.txt">The PROXY protocol</a>
 */
final class ProxyHeader {
    private static final byte[] TEXT = "PROXY ".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SIGNATURE = "\r\n\r\n\0\r\nQUIT\n".getBytes(StandardCharsets.US_ASCII);
    private static final int TEXT_MAX = 107;
    /** The length of the fixed part of a version 2 header. */
    private static final int FIXED = 16;

    private static final int ADDRESSES_V4 = 12;
    private static final int ADDRESSES_V6 = 36;
    private static final int PORT_MAX = 65_535;

    /** The state of header detection. */
    enum State {
        /** More bytes are needed. */
        OPEN,
        /** The header is complete, and the following bytes are the client's. */
        COMPLETE,
        /** There is no header: all bytes are the client's. */
        ABSENT
    }

    private final byte[] bytes = new byte[TEXT_MAX];
    private int length;
    /** The number of header bytes to skip. */
    private int ignored;

    private State state = State.OPEN;
    private @Nullable InetSocketAddress source;

    /**
     * Consumes bytes up to the end of the header.
     *
     * @throws CorruptedFrameException if the header is malformed
     */
    State read(ByteBuf in) {
        while (state == State.OPEN && in.isReadable()) {
            if (ignored > 0) {
                int skipped = Math.min(ignored, in.readableBytes());
                in.skipBytes(skipped);
                ignored -= skipped;
                state = ignored == 0 ? State.COMPLETE : State.OPEN;
            } else {
                add(in.readByte());
            }
        }
        return state;
    }

    private void add(byte next) {
        if (length == TEXT_MAX) {
            throw new CorruptedFrameException("invalid PROXY protocol header: v1 line too long");
        }
        bytes[length++] = next;
        if (beginsLike(TEXT)) {
            if (next == '\n') {
                source = sourceOfText();
                state = State.COMPLETE;
            }
        } else if (beginsLike(SIGNATURE)) {
            if (length >= FIXED) {
                addAddresses();
            }
        } else {
            state = State.ABSENT;
        }
    }

    private boolean beginsLike(byte[] mark) {
        int compared = Math.min(length, mark.length);
        return Arrays.equals(bytes, 0, compared, mark, 0, compared);
    }

    /** The bytes consumed so far; they belong to the client if there is no header. */
    byte[] taken() {
        return Arrays.copyOf(bytes, length);
    }

    /** Whether the consumed bytes definitely start a header rather than an operation. */
    boolean hasBegun() {
        return length >= TEXT.length;
    }

    /** The client's address; null for the proxy's own connection, or if the proxy does not know the address. */
    @Nullable
    InetSocketAddress source() {
        return source;
    }

    // ---- version 1 ----

    private @Nullable InetSocketAddress sourceOfText() {
        String line = new String(bytes, 0, length, StandardCharsets.ISO_8859_1);
        String[] fields = line.strip().split(" +");
        if (!line.endsWith("\r\n") || fields.length < 2) {
            throw invalid("invalid v1 format");
        }
        if (fields[1].equals("UNKNOWN")) {
            return null;
        }
        if (fields.length != 6) {
            throw invalid("invalid v1 format");
        }
        boolean v6 = fields[1].equals("TCP6");
        if (!v6 && !fields[1].equals("TCP4")) {
            throw invalid("invalid protocol " + fields[1]);
        }
        InetAddress address = address(fields[2], v6);
        address(fields[3], v6); // the destination is unused, but must be valid
        int port = port("source", fields[4]);
        port("dest", fields[5]);
        return new InetSocketAddress(address, port);
    }

    private static InetAddress address(String text, boolean v6) {
        boolean valid = v6
                ? NetUtil.isValidIpV6Address(text) && text.indexOf('%') < 0 && text.indexOf('[') < 0
                : NetUtil.isValidIpV4Address(text);
        InetAddress address = valid ? NetUtil.createInetAddressFromIpAddressString(text) : null;
        if (address == null) {
            throw invalid("\"" + text + "\" is not a valid address for " + (v6 ? "TCP6" : "TCP4"));
        }
        return address;
    }

    private static int port(String which, String text) {
        int port = text.matches("\\d{1,5}") ? Integer.parseInt(text) : -1;
        if (port < 0 || port > PORT_MAX) {
            throw invalid("invalid " + which + " port: \"" + text + "\" is not between 0 and " + PORT_MAX);
        }
        return port;
    }

    // ---- version 2 ----

    private void addAddresses() {
        int size = (bytes[14] & 0xFF) << 8 | bytes[15] & 0xFF;
        int kept = Math.min(size, ADDRESSES_V6);
        if (length == FIXED + kept) {
            source = sourceOfBinary(size);
            ignored = size - kept;
            state = ignored == 0 ? State.COMPLETE : State.OPEN;
        }
    }

    private @Nullable InetSocketAddress sourceOfBinary(int size) {
        int version = bytes[12] >> 4 & 0x0F;
        int command = bytes[12] & 0x0F;
        if (version != 2) {
            throw invalid("invalid version " + version);
        }
        if (command == 0) {
            return null; // LOCAL: the proxy's own connection, for a health check
        }
        if (command != 1) {
            throw invalid("unknown command " + command);
        }
        if ((bytes[13] & 0x0F) != 1) {
            throw invalid("only STREAM protocol supported");
        }
        return switch (bytes[13] >> 4 & 0x0F) {
            case 1 -> source(size, ADDRESSES_V4, 4);
            case 2 -> source(size, ADDRESSES_V6, 16);
            default -> throw invalid("unsupported address family " + (bytes[13] >> 4 & 0x0F));
        };
    }

    private InetSocketAddress source(int size, int needed, int addressSize) {
        if (size < needed) {
            throw invalid("address data too short: " + size + " bytes instead of " + needed);
        }
        int portAt = FIXED + 2 * addressSize;
        int port = (bytes[portAt] & 0xFF) << 8 | bytes[portAt + 1] & 0xFF;
        try {
            return new InetSocketAddress(
                    InetAddress.getByAddress(Arrays.copyOfRange(bytes, FIXED, FIXED + addressSize)), port);
        } catch (UnknownHostException e) {
            throw new IllegalStateException("An address of " + addressSize + " bytes", e);
        }
    }

    private static CorruptedFrameException invalid(String problem) {
        return new CorruptedFrameException("invalid PROXY protocol header: " + problem);
    }
}
