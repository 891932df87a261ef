package dev.natsbroker.broker.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.junit.jupiter.api.condition.OS;

/**
 * A port that refuses connections until a server of the test listens on it, and again after that server has stopped. A socket that
 * is bound and does not listen keeps the system from giving the port to anybody else in between. Only Linux lets a server share a
 * port with such a socket; elsewhere the port is merely free.
 */
public final class ReservedPort implements AutoCloseable {
    private final Socket holder = new Socket();
    private final int number;

    public ReservedPort() {
        try {
            holder.setReuseAddress(true);
            holder.bind(new InetSocketAddress("127.0.0.1", 0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        number = holder.getLocalPort();
        if (!OS.LINUX.isCurrentOs()) {
            close();
        }
    }

    public int number() {
        return number;
    }

    @Override
    public void close() {
        try {
            holder.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
