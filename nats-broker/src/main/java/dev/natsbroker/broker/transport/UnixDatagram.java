package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.runtime.SyslogConnection;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** A Unix domain datagram socket for syslog, which the native transport supports and the JDK does not. Used by one thread at a time. */
public final class UnixDatagram implements SyslogConnection {
    /** Longer messages are truncated, since syslog servers accept no more. */
    private static final int BYTES_MAX = 64 << 10;

    private final Socket socket;
    private final byte[] path;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BYTES_MAX);

    private UnixDatagram(Socket socket, Path path) {
        this.socket = socket;
        this.path = path.toString().getBytes(StandardCharsets.UTF_8);
    }

    /**
     * A socket that sends to the one at {@code path}.
     *
     * @throws IOException if the socket does not exist, is not a datagram socket, or there is no native transport for this machine
     */
    public static UnixDatagram open(Path path) throws IOException {
        if (!Epoll.isAvailable()) {
            throw new IOException("No datagram socket for " + path + ": the native transport is not available");
        }
        if (!Files.exists(path)) {
            throw new IOException("No socket at " + path);
        }
        UnixDatagram opened = new UnixDatagram(Socket.newSocketDomainDgram(), path);
        try {
            opened.socket.connect(new DomainSocketAddress(path.toString()));
            return opened;
        } catch (IOException e) {
            opened.close();
            throw e;
        }
    }

    @Override
    public void send(byte[] message) throws IOException {
        int length = Math.min(message.length, BYTES_MAX);
        buffer.clear().put(message, 0, length);
        if (socket.sendToDomainSocket(buffer, 0, length, path) != length) {
            throw new IOException("The syslog server is not accepting messages at the moment");
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
