package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * A client that writes each frame of a WebSocket by itself, right or wrong, and looks at each that comes. Blocking, with a time limit on
 * every read; used by one thread.
 */
final class WebSocketClient implements AutoCloseable {
    static final int CONTINUATION = 0;
    static final int TEXT = 1;
    static final int BINARY = 2;
    static final int CLOSE = 8;
    static final int PING = 9;
    static final int PONG = 10;
    /** The bit of the last frame of a message. */
    static final int FINAL = 0x80;
    /** The bit of a compressed message. */
    static final int COMPRESSED = 0x40;

    private static final int MASK_BIT = 0x80;
    private static final byte[] MASK = {0x12, 0x34, 0x56, 0x78};

    private final RawClient socket;
    private final List<String> answer = new ArrayList<>();
    private final ByteArrayOutputStream text = new ByteArrayOutputStream();

    private WebSocketClient(RawClient socket) {
        this.socket = socket;
    }

    /** One frame as it came. */
    record Frame(int first, byte[] payload) {
        int opcode() {
            return first & 0xf;
        }

        boolean isCompressed() {
            return (first & COMPRESSED) != 0;
        }

        String text() {
            return new String(payload, StandardCharsets.UTF_8);
        }
    }

    /** Sends the request for a connection, with further headers, and reads the head of the answer. */
    static WebSocketClient request(int port, String... headers) {
        return send(port, upgrade(port, headers));
    }

    static String upgrade(int port, String... headers) {
        StringBuilder request = new StringBuilder("GET / HTTP/1.1\r\nHost: 127.0.0.1:" + port + "\r\n")
                .append("Upgrade: websocket\r\nConnection: keep-alive, Upgrade\r\nSec-WebSocket-Version: 13\r\n")
                .append("Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n");
        for (String header : headers) {
            request.append(header).append("\r\n");
        }
        return request.append("\r\n").toString();
    }

    /** Sends this text and reads the head of the answer. */
    static WebSocketClient send(int port, String request) {
        return new WebSocketClient(RawClient.dial(port).send(request)).readAnswer();
    }

    private WebSocketClient readAnswer() {
        for (String line = socket.readLine(); !line.isEmpty(); line = socket.readLine()) {
            answer.add(line);
        }
        return this;
    }

    /** Opens a connection with a small receive buffer and reads nothing but the answer to the request. */
    static WebSocketClient dialSlowly(int port, int receiveBuffer) {
        RawClient socket = RawClient.dial(port, receiveBuffer).send(upgrade(port));
        return new WebSocketClient(socket).readAnswer();
    }

    /** Opens a connection and reads nothing yet. */
    static WebSocketClient dial(int port, String... headers) {
        WebSocketClient client = request(port, headers);
        assertThat(client.answer).startsWith("HTTP/1.1 101 Switching Protocols");
        return client;
    }

    /** Opens a connection and swallows INFO. */
    static WebSocketClient open(int port, String... headers) {
        WebSocketClient client = dial(port, headers);
        client.readInfo();
        return client;
    }

    /** Opens a connection as a quiet client, with further fields of CONNECT. */
    static WebSocketClient connect(int port, String... fields) {
        return open(port).sendConnect(fields);
    }

    WebSocketClient sendConnect(String... fields) {
        String more = fields.length == 0 ? "" : "," + String.join(",", fields);
        return send("CONNECT {\"verbose\":false,\"pedantic\":false" + more + "}\r\n");
    }

    /** The lines of the answer's head. */
    List<String> answer() {
        return answer;
    }

    /** Sends text in one frame, as it should be. */
    WebSocketClient send(String bytes) {
        return send(FINAL | BINARY, bytes.getBytes(StandardCharsets.UTF_8));
    }

    /** Sends a masked frame that begins with the byte {@code first}. */
    WebSocketClient send(int first, byte[] payload) {
        byte[] masked = payload.clone();
        for (int i = 0; i < masked.length; i++) {
            masked[i] ^= MASK[i & 3];
        }
        return sendFrame(first, MASK_BIT, MASK, masked);
    }

    /** Sends a binary frame, and in the same write an empty one that begins with {@code first}. */
    void sendBeforeMalformed(byte[] payload, int first) {
        byte[] valid = frame(FINAL | BINARY, payload);
        byte[] malformed = frame(first, new byte[0]);
        socket.trySend(ByteBuffer.allocate(valid.length + malformed.length)
                .put(valid)
                .put(malformed)
                .array());
    }

    /** Sends a frame without a mask. */
    WebSocketClient sendUnmasked(int first, byte[] payload) {
        return sendFrame(first, 0, new byte[0], payload);
    }

    private WebSocketClient sendFrame(int first, int maskBit, byte[] mask, byte[] payload) {
        socket.trySend(frame(first, maskBit, mask, payload));
        return this;
    }

    /** The bytes of a frame with a mask of zeros. */
    static byte[] frame(int first, byte[] payload) {
        return frame(first, MASK_BIT, new byte[MASK.length], payload);
    }

    private static byte[] frame(int first, int maskBit, byte[] mask, byte[] payload) {
        ByteBuffer frame = ByteBuffer.allocate(14 + payload.length).put((byte) first);
        if (payload.length < 126) {
            frame.put((byte) (maskBit | payload.length));
        } else if (payload.length < 65_536) {
            frame.put((byte) (maskBit | 126)).putShort((short) payload.length);
        } else {
            frame.put((byte) (maskBit | 127)).putLong(payload.length);
        }
        frame.put(mask).put(payload).flip();
        byte[] bytes = new byte[frame.remaining()];
        frame.get(bytes);
        return bytes;
    }

    /** Sends bytes that the server may refuse to take, because it has closed the connection. Returns whether it took them. */
    boolean trySend(byte[] bytes) {
        return socket.trySend(bytes);
    }

    /** The next frame, whatever it is. */
    Frame next() {
        byte[] head = socket.receive(2);
        int length = head[1] & 0x7f;
        assertThat(head[1]).as("length of a frame without a mask").isNotNegative();
        if (length == 126) {
            length = ByteBuffer.wrap(socket.receive(2)).getShort() & 0xffff;
        } else if (length == 127) {
            length = Math.toIntExact(ByteBuffer.wrap(socket.receive(8)).getLong());
        }
        return new Frame(head[0] & 0xff, socket.receive(length));
    }

    /** Requires that exactly this text comes next, in whatever frames. */
    WebSocketClient expect(String expected) {
        int length = expected.getBytes(StandardCharsets.UTF_8).length;
        while (text.size() < length) {
            Frame frame = next();
            assertThat(frame.first()).as("frame <%s>", frame.text()).isEqualTo(FINAL | BINARY);
            text.writeBytes(frame.payload());
        }
        byte[] all = text.toByteArray();
        text.reset();
        text.write(all, length, all.length - length);
        assertThat(new String(all, 0, length, StandardCharsets.UTF_8)).isEqualTo(expected);
        return this;
    }

    /** What has come after the text that was expected last. */
    String restOfFrame() {
        String rest = text.toString(StandardCharsets.UTF_8);
        text.reset();
        return rest;
    }

    /** Requires that nothing was sent before the answer to a PING. */
    WebSocketClient expectSilenceUntilPong() {
        return send("PING\r\n").expect("PONG\r\n");
    }

    /** Reads INFO and returns its JSON. */
    JsonNode readInfo() {
        String info = next().text();
        assertThat(info).endsWith("\r\n");
        return RawClient.parseInfo(info.substring(0, info.length() - 2));
    }

    /** Requires a closing frame with this status and reason, and the end of the connection after it. */
    void expectClosed(int status, String reason) {
        Frame frame = next();
        assertThat(frame.first()).as("frame <%s>", frame.text()).isEqualTo(FINAL | CLOSE);
        ByteBuffer payload = ByteBuffer.wrap(frame.payload());
        assertThat(payload.getShort()).isEqualTo((short) status);
        assertThat(StandardCharsets.UTF_8.decode(payload).toString()).isEqualTo(reason);
        expectClosed();
    }

    private void expectClosed() {
        socket.expectClosed();
    }

    /** Requires the end of the connection after what is no frame; nats-server does not always get to say why. */
    void expectRejected() {
        String rest = socket.readUntilClosed();
        if (!TestServer.isReference() || !rest.isEmpty()) {
            assertThat(rest).as("the last frame").contains("\u0003\ufffd").hasSizeGreaterThan(4);
        }
    }

    /** Reads and counts what comes until the server closes the connection. */
    long drainUntilClosed() {
        return socket.drainUntilClosed();
    }

    @Override
    public void close() {
        socket.close();
    }
}
