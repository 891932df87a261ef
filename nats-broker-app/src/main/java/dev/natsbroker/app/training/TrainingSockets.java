package dev.natsbroker.app.training;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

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
}
