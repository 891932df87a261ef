package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.transport.TlsFiles;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** The bytes of a connection, below which there may be TLS and WebSocket frames. Blocking; used by one thread. */
final class LoginSocket implements AutoCloseable {
    private Socket socket;
    private DataInputStream in;
    private boolean isWebSocket;
    /** What is left of the WebSocket frame that is being read. */
    private int leftOfFrame;

    LoginSocket(int port) throws IOException {
        this.socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(Await.LIMIT_MILLIS);
        socket.setTcpNoDelay(true);
        this.in = inputOf(socket);
    }

    private static DataInputStream inputOf(Socket socket) throws IOException {
        return new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    /** Shows the certificate {@code client}. */
    void startTlsIf(boolean isWanted) throws IOException {
        if (isWanted) {
            socket = TlsFiles.client("client")
                    .getSocketFactory()
                    .createSocket(socket, "localhost", socket.getPort(), true);
            in = inputOf(socket);
        }
    }

    void upgrade(String path) throws IOException {
        String request = WebSocketClient.upgrade(socket.getPort()).replace("GET /", "GET " + path);
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        StringBuilder answer = new StringBuilder();
        while (answer.indexOf("\r\n\r\n") < 0) {
            answer.append((char) in.readUnsignedByte());
        }
        assertThat(answer).startsWith("HTTP/1.1 101");
        isWebSocket = true;
    }

    void send(byte[] bytes) {
        try {
            socket.getOutputStream()
                    .write(
                            isWebSocket
                                    ? WebSocketClient.frame(WebSocketClient.FINAL | WebSocketClient.BINARY, bytes)
                                    : bytes);
        } catch (IOException closed) {
            // the next read tells
        }
    }

    /** @throws EOFException at the end of the connection */
    int readByte() throws IOException {
        while (isWebSocket && leftOfFrame == 0) {
            if ((in.readUnsignedByte() & 0xf) == WebSocketClient.CLOSE) {
                throw new EOFException();
            }
            int length = in.readUnsignedByte();
            leftOfFrame = length == 127 ? (int) in.readLong() : length == 126 ? in.readUnsignedShort() : length;
        }
        leftOfFrame--;
        return in.readUnsignedByte();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
