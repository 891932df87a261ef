package dev.natsbroker.app.training;

import dev.natsbroker.broker.NatsBroker;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.List;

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

    /** Requests pages from the monitoring port, if the server has one. */
    static void readPages(NatsBroker server, List<String> pages) throws IOException {
        InetSocketAddress address = server.view().monitorAddress();
        if (address == null) {
            return;
        }
        for (String page : pages) {
            URL url = URI.create("http://127.0.0.1:" + address.getPort() + page).toURL();
            try (InputStream in = url.openStream()) {
                in.readAllBytes();
            }
        }
    }
}
