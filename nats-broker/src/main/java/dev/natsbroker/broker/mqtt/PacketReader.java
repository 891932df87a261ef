package dev.natsbroker.broker.mqtt;

import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.link.Inbound;
import dev.natsbroker.broker.mqtt.packet.PacketException;
import dev.natsbroker.broker.mqtt.packet.PacketFramer;
import dev.natsbroker.broker.mqtt.packet.ProtocolLevel;
import dev.natsbroker.broker.mqtt.packet.ReasonCode;
import dev.natsbroker.broker.mqtt.store.MqttLoop;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ProtocolError;
import dev.natsbroker.broker.runtime.Timers;
import io.netty.handler.codec.mqtt.MqttMessageType;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reads the packets of one MQTT connection, and watches its keep alive. Owned by the event loop. */
final class PacketReader implements Inbound.Reader, PacketFramer.Handler, PartialPackets.PacketHolder {

    /** A client that is not authenticated yet may occupy no more. */
    private static final int CONNECT_BYTES_MAX = 256 << 10;

    /** Most reads of a busy client end within a small packet, which is not worth counting. */
    private static final int UNCOUNTED_BYTES_MAX = 2048;

    private final ClientConnection connection;
    private final MqttProtocol protocol;
    private final MqttLoop loop;
    private final PartialPackets partialPackets;
    private final LoopResources resources;
    private final PacketTrace trace;
    private final PacketFramer framer = new PacketFramer();
    private @Nullable PacketDispatcher dispatcher;
    private Timers.@Nullable Timer keepAlive;
    private volatile long lastPacketNanos;

    /** What is kept of the CONNECT, whose will is also in the session and its record. */
    private long connectBytes;

    private boolean hasReadPacket;
    private boolean hasUnreadInput;

    PacketReader(ClientConnection connection, MqttProtocol protocol, LoopResources resources, PacketTrace trace) {
        this.connection = connection;
        this.protocol = protocol;
        this.resources = resources;
        this.trace = trace;
        this.loop = resources.loop();
        this.partialPackets = resources.partialPackets();
        this.lastPacketNanos = now();
    }

    /** The CONNECT is accepted. The client has one and a half times its keep alive for each whole packet. */
    void connected(PacketDispatcher next, int keepAliveSeconds) {
        dispatcher = next;
        lastPacketNanos = now();
        if (keepAliveSeconds > 0) {
            checkKeepAlive(TimeUnit.SECONDS.toNanos(keepAliveSeconds) * 3 / 2);
        }
    }

    private void checkKeepAlive(long limitNanos) {
        long silence = connection.takeHasAwaitedLink() || isWaiting() ? 0 : now() - lastPacketNanos;
        if (silence >= limitNanos) {
            connection.fail(ProtocolError.STALE_CONNECTION);
        } else {
            keepAlive = loop.after(Duration.ofNanos(limitNanos - silence), () -> checkKeepAlive(limitNanos));
        }
    }

    @Override
    public int decode(byte[] bytes, int from, int to, boolean hasMore) {
        try {
            int consumed = framer.read(bytes, from, to, hasMore, this);
            hasUnreadInput = consumed < to - from;
            return consumed;
        } catch (PacketException e) {
            protocol.failed(e);
            return 0;
        } finally {
            endRead();
        }
    }

    private void endRead() {
        if (hasReadPacket) {
            hasReadPacket = false;
            lastPacketNanos = now();
            if (dispatcher != null) {
                dispatcher.endOfRead();
            }
            partialPackets.release(this);
        }
        if (framer.heldBytes() > UNCOUNTED_BYTES_MAX) {
            partialPackets.hold(this, framer.heldBytes());
        }
        connection
                .heap()
                .holdState(connectBytes + framer.heldBytes() + (dispatcher == null ? 0 : dispatcher.heapBytes()));
    }

    @Override
    public void displaced() {
        loop.execute(this::closeIfDisplaced);
    }

    /** The rest of the packet may have arrived meanwhile. */
    private void closeIfDisplaced() {
        if (!partialPackets.isDisplaced(this)) {
            return;
        }
        protocol.failed(
                new PacketException(
                        ReasonCode.QUOTA_EXCEEDED,
                        "incomplete packets exceed their share of the heap, and this one is the oldest; raise the heap or lower max_payload"));
    }

    @Override
    public void announced(int firstByte, int size) {
        boolean isConnect = firstByte >> 4 == MqttMessageType.CONNECT.value();
        PacketException.require(
                isConnect == (dispatcher == null),
                ReasonCode.PROTOCOL_ERROR,
                "the first packet must be a CONNECT, and no other");
        long max = isConnect ? CONNECT_BYTES_MAX : protocol.limits().packetMax();
        if (size > max) {
            throw new PacketException(
                    ReasonCode.PACKET_TOO_LARGE, "the packet has " + size + " bytes, but the maximum is " + max);
        }
    }

    @Override
    public void onPacket(byte[] bytes, int start, int body, int end) {
        hasReadPacket = true;
        if (dispatcher == null) {
            connectBytes = 3L * (end - start);
            protocol.onConnect(bytes, start, body, end);
            return;
        }
        if (protocol.level().isV31()) {
            bytes[start] = ProtocolLevel.translateFirstByte(bytes[start]);
        }
        if (trace.isOn()) {
            trace.in(resources.codec(protocol.level().isV5()), bytes, start, end);
        }
        dispatcher.onPacket(bytes, start, body, end);
    }

    @Override
    public boolean isDecoding() {
        return protocol.isDecoding();
    }

    /** A device that gives up before its turn to log in is closed at once, unless it has sent more than its CONNECT. */
    @Override
    public boolean isWaiting() {
        return !protocol.isDecoding() && (hasUnreadInput || !protocol.awaitsTurn());
    }

    @Override
    public boolean isClosing() {
        return connection.isClosing();
    }

    @Override
    public boolean allowsCoalescing() {
        return true;
    }

    @Override
    public void stalled(long nanos) {
        connection.countStall(nanos);
    }

    @Override
    public void ended() {
        connection.close(CloseReason.CLIENT_CLOSED);
    }

    /** Any thread. */
    long lastPacketNanos() {
        return lastPacketNanos;
    }

    void close() {
        loop.cancel(keepAlive);
        framer.clear();
        partialPackets.release(this);
    }

    private long now() {
        return loop.clients().clock().nanoTime();
    }
}
