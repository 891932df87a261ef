package dev.natsbroker.app.training;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** Connections for the training run, which time out instead of blocking forever. */
final class TrainingSockets {
    private static final int TIMEOUT_MILLIS = 30_000;

    private TrainingSockets() {}

    static Socket connect(InetSocketAddress address) throws IOException {
        Socket socket = new Socket(address.getAddress(), address.getPort());
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        return socket;
    }

    /** Sends {@code text}, and reads up to the end of {@code expected}. */
    static void exchange(Socket socket, String text, String expected) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        readUntil(socket, expected);
    }

    static void readUntil(Socket socket, String expected) throws IOException {
        StringBuilder received = new StringBuilder();
        while (received.indexOf(expected) < 0) {
            int next = socket.getInputStream().read();
            if (next < 0) {
                throw new IOException("the server closed the connection after: " + received);
            }
            received.append((char) next);
        }
    }
}
