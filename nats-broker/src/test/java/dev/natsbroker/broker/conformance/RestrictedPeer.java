package dev.natsbroker.broker.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.conformance.LoginModel.Port;
import dev.natsbroker.broker.mqtt.TestConnect;
import dev.natsbroker.broker.mqtt.TestPublish;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** A client, an MQTT device or a leaf node, which tries what its user may do. Blocking; used by one thread. */
abstract class RestrictedPeer implements AutoCloseable {
    /**
     * What a peer shows.
     *
     * @param signer signs the nonce, which an MQTT device cannot
     */
    record Login(
            @Nullable String user,
            @Nullable String jwt,
            @Nullable NKey signer,
            boolean hasCertificate) {}

    /** All that has arrived, as text. */
    final StringBuilder received = new StringBuilder();

    /** Connects and sends its credentials. */
    static RestrictedPeer open(TestServer server, ConnectionType type, Login login) throws IOException {
        return type.isMqtt() ? new Device(server, type, login) : new NatsPeer(server, type, login);
    }

    /** Waits until the server has handled all that was sent; returns false if it has closed the connection. */
    abstract boolean flush() throws IOException;

    abstract void publish(String subject, String payload);

    abstract void subscribe(String subject);

    @Override
    public abstract void close() throws IOException;

    private static final class NatsPeer extends RestrictedPeer {
        private final Port port;
        private final LoginPeer peer;

        NatsPeer(TestServer server, ConnectionType type, Login login) throws IOException {
            this.port = switch (type) {
                case WEBSOCKET -> Port.WEBSOCKET;
                case LEAFNODE -> Port.LEAF;
                case LEAFNODE_WS -> Port.LEAF_BY_WEBSOCKET;
                default -> Port.CLIENT;
            };
            this.peer = LoginPeer.open(server, port, login.hasCertificate);
            List<String> fields = new ArrayList<>();
            if (login.user != null) {
                fields.add(",'user':'%1$s','pass':'%1$s'".formatted(login.user));
            }
            if (login.jwt != null) {
                fields.add(",'jwt':'" + login.jwt + "'");
            }
            if (login.signer != null) {
                fields.add(",'sig':'" + peer.signature(login.signer) + "'");
                fields.add(login.jwt == null ? ",'nkey':'" + login.signer.publicKey() + "'" : "");
            }
            peer.connect(String.join("", fields));
        }

        @Override
        boolean flush() throws IOException {
            peer.send("PING\r\n");
            String line;
            do {
                line = peer.readUntil(any -> !any.isEmpty());
                received.append(line).append('\n');
            } while (!line.isEmpty() && !line.equals("PONG"));
            return line.equals("PONG");
        }

        @Override
        void publish(String subject, String payload) {
            peer.send(
                    (port.isLeaf() ? "LMSG " : "PUB ") + subject + ' ' + payload.length() + "\r\n" + payload + "\r\n");
        }

        @Override
        void subscribe(String subject) {
            peer.send(port.isLeaf() ? "LS+ " + subject + "\r\n" : "SUB %1$s %1$s\r\n".formatted(subject));
        }

        @Override
        public void close() throws IOException {
            peer.close();
        }
    }

    private static final class Device extends RestrictedPeer {
        private static final int VERSION = 4;
        private static final int SUBSCRIBE = 0x82;
        private static final int PINGREQ = 0xc0;
        private static final int PINGRESP = 0xd0;

        private final LoginSocket socket;

        Device(TestServer server, ConnectionType type, Login login) throws IOException {
            this.socket = new LoginSocket(type == ConnectionType.MQTT ? server.mqttPort() : server.webSocketPort());
            socket.startTlsIf(login.hasCertificate);
            if (type == ConnectionType.MQTT_WS) {
                socket.upgrade("/mqtt");
            }
            TestConnect connect = TestConnect.clean("");
            socket.send((login.jwt == null ? connect.login(login.user, login.user) : connect.login("jwt", login.jwt))
                    .toPacket(VERSION));
        }

        @Override
        boolean flush() throws IOException {
            socket.send(new byte[] {(byte) PINGREQ, 0});
            try {
                int type;
                do {
                    type = readPacket();
                } while (type != PINGRESP);
                return true;
            } catch (EOFException | SocketException | SSLException closed) {
                return false;
            }
        }

        /** Returns its first byte. The packets that this peer gets are shorter than 128 bytes. */
        private int readPacket() throws IOException {
            int first = socket.readByte();
            for (int left = socket.readByte(); left > 0; left--) {
                received.append((char) socket.readByte());
            }
            return first;
        }

        @Override
        void publish(String subject, String payload) {
            socket.send(TestPublish.message(subject, payload).toPacket(VERSION, 0));
        }

        @Override
        void subscribe(String subject) {
            int length = 5 + subject.length();
            socket.send(ByteBuffer.allocate(2 + length)
                    .put((byte) SUBSCRIBE)
                    .put((byte) length)
                    .putShort((short) (subject.hashCode() | 1))
                    .putShort((short) subject.length())
                    .put(subject.getBytes(UTF_8))
                    .array());
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
