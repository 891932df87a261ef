package dev.natsbroker.broker.log;

import dev.natsbroker.broker.text.Hosts;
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
import java.util.List;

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
            case "udp" -> udp(resolve(address).get(0));
            default -> tcp(resolve(address));
        };
    }

    private static List<InetSocketAddress> resolve(SyslogAddress address) throws UnknownHostException {
        try {
            return Hosts.resolve(address.host()).stream()
                    .map(each -> new InetSocketAddress(each, address.port()))
                    .toList();
        } catch (UnknownHostException e) {
            throw new UnknownHostException("lookup " + address.host() + ": no such host");
        }
    }

    private static SyslogSocket udp(InetSocketAddress address) throws SocketException {
        DatagramSocket socket = new DatagramSocket();
        socket.connect(address);
        return new Datagrams(socket);
    }

    /** Connects to the first address that accepts. They share the timeout. */
    private static SyslogSocket tcp(List<InetSocketAddress> addresses) throws IOException {
        int millis = Math.max(1, CONNECT_MILLIS / addresses.size());
        for (int i = 0; ; i++) {
            try {
                return tcp(addresses.get(i), millis);
            } catch (IOException e) {
                if (i == addresses.size() - 1) {
                    throw e;
                }
            }
        }
    }

    private static SyslogSocket tcp(InetSocketAddress address, int timeoutMillis) throws IOException {
        Socket socket = new Socket();
        try {
            socket.connect(address, timeoutMillis);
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
