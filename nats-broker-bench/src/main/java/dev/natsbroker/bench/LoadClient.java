package dev.natsbroker.bench;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** A minimal TCP or WebSocket client with one subscription. Used by one thread. */
final class LoadClient implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int FRAME_MAX = 32 << 10;
    private static final byte[] MASK = {0x12, 0x34, 0x56, 0x78};
    private static final String UPGRADE =
            "GET / HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                    + "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Version: 13\r\n\r\n";

    private final Socket socket;
    private final byte[] buffer = new byte[256 << 10];
    private final StringBuilder line = new StringBuilder();
    private int position;
    private int limit;
    private boolean isFramed;
    private long leftOfFrame;

    LoadClient(int port, boolean isWebSocket, String user, String subject) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        if (isWebSocket) {
            send(encode(UPGRADE));
            readUntil("");
            isFramed = true;
        }
        send(encode("CONNECT {\"verbose\":false,\"pedantic\":false,\"headers\":true,\"user\":\"" + user
                + "\",\"pass\":\"p\"}\r\nSUB " + subject + " 1\r\nPING\r\n"));
        readUntil("PONG");
    }

    /** Encodes a string for the wire. WebSocket frames are masked, as a browser sends them. */
    byte[] encode(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        if (!isFramed) {
            return bytes;
        }
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        for (int offset = 0; offset < bytes.length; offset += FRAME_MAX) {
            int length = Math.min(FRAME_MAX, bytes.length - offset);
            frames.write(0x82);
            frames.write(0x80 | Math.min(length, 126));
            if (length >= 126) {
                frames.write(length >> 8);
                frames.write(length);
            }
            frames.writeBytes(MASK);
            for (int i = 0; i < length; i++) {
                frames.write(bytes[offset + i] ^ MASK[i % MASK.length]);
            }
        }
        return frames.toByteArray();
    }

    void send(byte[] encoded) throws IOException {
        socket.getOutputStream().write(encoded);
    }

    /** Reads one message, and returns its control line. */
    String nextMessage() throws IOException {
        String control = readLine();
        while (!control.startsWith("MSG") && !control.startsWith("HMSG")) {
            if (control.equals("PING")) {
                send(encode("PONG\r\n"));
            }
            control = readLine();
        }
        for (int left = Integer.parseInt(control.substring(control.lastIndexOf(' ') + 1)) + 2; left > 0; left--) {
            read();
        }
        return control;
    }

    private void readUntil(String last) throws IOException {
        String read = readLine();
        while (!read.equals(last)) {
            read = readLine();
        }
    }

    private String readLine() throws IOException {
        line.setLength(0);
        for (int next = read(); next != '\n'; next = read()) {
            line.append((char) next);
        }
        return line.substring(0, line.length() - 1);
    }

    private int read() throws IOException {
        while (isFramed && leftOfFrame == 0) {
            readRaw();
            int length = readRaw();
            leftOfFrame = length < 126 ? length : 0;
            for (int more = length < 126 ? 0 : length == 126 ? 2 : 8; more > 0; more--) {
                leftOfFrame = (leftOfFrame << 8) | readRaw();
            }
        }
        leftOfFrame -= isFramed ? 1 : 0;
        return readRaw();
    }

    private int readRaw() throws IOException {
        if (position == limit) {
            position = 0;
            limit = socket.getInputStream().read(buffer);
            if (limit < 0) {
                throw new IOException("The server on port " + socket.getPort() + " closed the connection");
            }
        }
        return buffer[position++] & 0xff;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
