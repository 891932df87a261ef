package dev.natsbroker.broker.conformance;

import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;

/** The port of a scripted server, which the server under test connects to. Used by one thread. */
final class PeerListener implements AutoCloseable {

    private final ServerSocket socket;

    PeerListener() {
        try {
            socket = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
            socket.setSoTimeout(Await.LIMIT_MILLIS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    int port() {
        return socket.getLocalPort();
    }

    /** The next connection. */
    RawClient accept() {
        try {
            return RawClient.of(socket.accept());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
