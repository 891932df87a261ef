package dev.natsbroker.broker.mqtt;

import dev.natsbroker.broker.mqtt.TestPacket.Type;
import dev.natsbroker.broker.runtime.Await;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A blocking MQTT client that sends only the packets that it is told to. A method that waits for one kind of packet
 * keeps the others for later calls, and throws an {@link UncheckedIOException} if the connection ends first. Owned by
 * the test's thread.
 *
 * <pre>{@code
 * try (MqttTestClient client = MqttTestClient.connected(port, V5, TestConnect.kept("id"))) {
 *     client.subscribe("a/#", 1);
 *     client.publish(TestPublish.message("a/b", "text").qos(1).retain());
 *     client.acknowledge(client.receive());
 * }
 * }</pre>
 */
public final class MqttTestClient implements AutoCloseable {

    /** The protocol level of MQTT 3.1. */
    public static final int V31 = 3;

    /** The bit that Mosquitto's bridges set in their protocol level. */
    public static final int BRIDGE = 0x80;

    /** The protocol level of MQTT 3.1.1. */
    public static final int V3 = 4;

    /** The protocol level of MQTT 5. */
    public static final int V5 = 5;

    private final DataInputStream in;
    private final OutputStream out;
    private final Closeable connection;
    private final int version;
    private final Deque<TestPacket> skipped = new ArrayDeque<>();
    private int lastPacketId;

    public MqttTestClient(InputStream in, OutputStream out, Closeable connection, int version) {
        this.in = new DataInputStream(new BufferedInputStream(in));
        this.out = out;
        this.connection = connection;
        this.version = version;
    }

    /** Uses a connected socket, and keeps its read timeout if it has one. Sends nothing. */
    public static MqttTestClient over(Socket socket, int version) {
        try {
            socket.setTcpNoDelay(true);
            if (socket.getSoTimeout() == 0) {
                socket.setSoTimeout(Await.LIMIT_MILLIS);
            }
            return new MqttTestClient(socket.getInputStream(), socket.getOutputStream(), socket, version);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Opens a connection to a port on loopback. Sends nothing. */
    public static MqttTestClient open(int port, int version) {
        try {
            return over(new Socket(InetAddress.getLoopbackAddress(), port), version);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A client whose CONNECT has been accepted. */
    public static MqttTestClient connected(int port, int version, TestConnect connect) {
        MqttTestClient client = open(port, version);
        TestPacket connAck = client.connect(connect);
        if (connAck.code() != 0) {
            client.close();
            throw new AssertionError("The server refused the connection: " + connAck);
        }
        return client;
    }

    public int version() {
        return version;
    }

    /** Returns the CONNACK, which must be the first packet. */
    public TestPacket connect(TestConnect connect) {
        send(connect.toPacket(version));
        TestPacket first = next();
        if (first.type() != Type.CONNACK) {
            throw new AssertionError("Expected CONNACK, but got " + first);
        }
        return first;
    }

    /** Returns the code in SUBACK; {@code options} is the QoS and, in version 5, the further bits. */
    public int subscribe(String filter, int options) {
        return subscribe(List.of(filter), options, new TestBytes()).code();
    }

    /** Returns the SUBACK. */
    public TestPacket subscribe(List<String> filters, int options, TestBytes properties) {
        int id = nextPacketId();
        TestBytes body = new TestBytes().u16(id).properties(version, properties);
        filters.forEach(filter -> body.string(filter).u8(options));
        send(Type.SUBSCRIBE, body);
        return expect(Type.SUBACK, id);
    }

    /** Returns the UNSUBACK. */
    public TestPacket unsubscribe(String... filters) {
        int id = nextPacketId();
        TestBytes body = new TestBytes().u16(id).properties(version, new TestBytes());
        List.of(filters).forEach(body::string);
        send(Type.UNSUBSCRIBE, body);
        return expect(Type.UNSUBACK, id);
    }

    public int publish(String topic, String payload, int qos) {
        return publish(TestPublish.message(topic, payload).qos(qos));
    }

    /** Completes the exchange of the message's QoS, and returns the code in PUBACK or PUBREC (0 if there is none). */
    public int publish(TestPublish message) {
        int id = nextPacketId();
        send(message, id);
        if (message.qos() == 0) {
            return 0;
        }
        int code = expect(message.qos() == 1 ? Type.PUBACK : Type.PUBREC, id).code();
        if (message.qos() == 2 && code < 0x80) {
            send(Type.PUBREL, id);
            expect(Type.PUBCOMP, id);
        }
        return code;
    }

    /** The next PUBLISH, not acknowledged. */
    public TestPacket receive() {
        return expect(Type.PUBLISH);
    }

    /** Completes the exchange of a received message's QoS, and returns the message. */
    public TestPacket acknowledge(TestPacket message) {
        if (message.qos() == 1) {
            send(Type.PUBACK, message.id());
        } else if (message.qos() == 2) {
            send(Type.PUBREC, message.id());
            expect(Type.PUBREL, message.id());
            send(Type.PUBCOMP, message.id());
        }
        return message;
    }

    /** Waits for PINGRESP, and returns the packets before it that are still unread. They stay unread. */
    public List<TestPacket> ping() {
        send(Type.PINGREQ, new TestBytes());
        expect(Type.PINGRESP);
        return List.copyOf(skipped);
    }

    /** Sends DISCONNECT, and waits until the server closes. */
    public void disconnect() {
        send(Type.DISCONNECT, new TestBytes());
        awaitClose();
    }

    /** Sends a PUBLISH without waiting. */
    public void send(TestPublish message, int packetId) {
        send(message.toPacket(version, packetId));
    }

    /** Sends PUBACK, PUBREC, PUBREL or PUBCOMP without waiting. */
    public void send(Type type, int packetId) {
        send(type, new TestBytes().u16(packetId));
    }

    public void send(Type type, TestBytes body) {
        send(body.toPacket(TestPacket.firstByte(type)));
    }

    public void send(byte[] bytes) {
        try {
            out.write(bytes);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The next packet of any type. */
    public TestPacket next() {
        return first("a packet", packet -> true);
    }

    public TestPacket expect(Type type) {
        return first(type.name(), packet -> packet.type() == type);
    }

    public TestPacket expect(Type type, int packetId) {
        return first(type + " " + packetId, packet -> packet.type() == type && packet.id() == packetId);
    }

    /** Waits until the server closes, and returns all unread packets. */
    public List<TestPacket> awaitClose() {
        for (TestPacket packet = read("the close"); packet != null; packet = read("the close")) {
            skipped.add(packet);
        }
        List<TestPacket> packets = List.copyOf(skipped);
        skipped.clear();
        close();
        return packets;
    }

    private TestPacket first(String awaited, Predicate<TestPacket> wanted) {
        for (Iterator<TestPacket> packets = skipped.iterator(); packets.hasNext(); ) {
            TestPacket packet = packets.next();
            if (wanted.test(packet)) {
                packets.remove();
                return packet;
            }
        }
        for (TestPacket packet = read(awaited); packet != null; packet = read(awaited)) {
            if (wanted.test(packet)) {
                return packet;
            }
            skipped.add(packet);
        }
        throw new UncheckedIOException(new IOException("Closed " + waitingFor(awaited)));
    }

    /** Null if the connection was closed or reset. */
    private @Nullable TestPacket read(String awaited) {
        try {
            int firstByte = in.readUnsignedByte();
            byte[] body = new byte[TestBytes.readVarInt(in)];
            in.readFully(body);
            return new TestPacket(version, firstByte, body);
        } catch (SocketTimeoutException e) {
            throw new AssertionError("Timed out " + waitingFor(awaited), e);
        } catch (IOException e) {
            return null;
        }
    }

    private String waitingFor(String awaited) {
        return "while waiting for %s; %d packets are unread, the last: %s"
                .formatted(awaited, skipped.size(), skipped.peekLast());
    }

    private int nextPacketId() {
        lastPacketId = lastPacketId % 0xffff + 1;
        return lastPacketId;
    }

    /** Closes without DISCONNECT, so that the will is due. */
    @Override
    public void close() {
        try {
            connection.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
