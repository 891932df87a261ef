package dev.natsbroker.broker.log;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;

/** Opens the kinds of syslog connections that the JDK supports. */
final class SyslogConnections {
    /** The connect timeout. Logging threads block meanwhile. */
    private static final int CONNECT_MILLIS = 2_000;
    /** The maximum UDP payload; longer messages are truncated. */
    private static final int UDP_BYTES_MAX = 65_507;

    private SyslogConnections() {}

    static SyslogSocket open(SyslogAddress address) throws IOException {
        return switch (address.network()) {
            case "unix" -> unixStream(Path.of(address.host()));
            case "udp" -> udp(resolve(address));
            default -> tcp(resolve(address));
        };
    }

    private static InetSocketAddress resolve(SyslogAddress address) throws UnknownHostException {
        InetSocketAddress resolved = new InetSocketAddress(address.host(), address.port());
        if (resolved.isUnresolved()) {
            throw new UnknownHostException("lookup " + address.host() + ": no such host");
        }
        return resolved;
    }

    private static SyslogSocket udp(InetSocketAddress address) throws SocketException {
        DatagramSocket socket = new DatagramSocket();
        socket.connect(address);
        return new Datagrams(socket);
    }

    private static SyslogSocket tcp(InetSocketAddress address) throws IOException {
        Socket socket = new Socket();
        try {
            socket.connect(address, CONNECT_MILLIS);
            return new Stream(socket, socket.getOutputStream());
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Connects to a Unix domain stream socket. */
    static SyslogSocket unixStream(Path path) throws IOException {
        SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(path));
        return new Stream(channel, Channels.newOutputStream(channel));
    }

    private record Datagrams(DatagramSocket socket) implements SyslogSocket {
        @Override
        public void send(byte[] message) throws IOException {
            socket.send(new DatagramPacket(message, Math.min(message.length, UDP_BYTES_MAX)));
        }

        @Override
        public void close() {
            socket.close();
        }
    }

    /** Writes messages to a stream, each terminated by a newline. */
    private record Stream(Closeable socket, OutputStream out) implements SyslogSocket {
        @Override
        public void send(byte[] message) throws IOException {
            out.write(message);
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
