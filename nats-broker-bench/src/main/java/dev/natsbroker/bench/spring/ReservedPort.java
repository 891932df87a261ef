package dev.natsbroker.bench.spring;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** A port that the system gives to nobody else while its server restarts. Only Linux lets a server share it with the socket that holds it. */
final class ReservedPort implements AutoCloseable {
    private final Socket holder = new Socket();
    private final int number;

    ReservedPort() throws IOException {
        holder.setReuseAddress(true);
        holder.bind(new InetSocketAddress("127.0.0.1", 0));
        number = holder.getLocalPort();
        if (!System.getProperty("os.name").equals("Linux")) {
            holder.close();
        }
    }

    int number() {
        return number;
    }

    @Override
    public void close() throws IOException {
        holder.close();
    }
}
