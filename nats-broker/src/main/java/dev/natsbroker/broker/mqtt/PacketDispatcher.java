package dev.natsbroker.broker.mqtt;

import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.mqtt.packet.PacketException;
import dev.natsbroker.broker.mqtt.packet.PacketFramer;
import dev.natsbroker.broker.mqtt.packet.PropertyValues;
import dev.natsbroker.broker.mqtt.packet.PublishFlags;
import dev.natsbroker.broker.mqtt.packet.ReasonCode;
import dev.natsbroker.broker.mqtt.session.MqttSession;
import dev.natsbroker.broker.mqtt.session.SessionRequest;
import dev.natsbroker.broker.mqtt.session.Will;
import dev.natsbroker.broker.mqtt.store.Stages;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ProtocolError;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Passes the packets that follow the CONNACK to their handlers. Owned by the event loop. */
final class PacketDispatcher {

    private static final int PUBACK = MqttMessageType.PUBACK.value() << 4;
    private static final int SUBSCRIBE = MqttMessageType.SUBSCRIBE.value() << 4 | 2;
    private static final int PINGREQ = MqttMessageType.PINGREQ.value() << 4;

    /** A packet id that awaits its PUBREL. */
    private static final long RECEIVED_BYTES = 150;

    private final Device device;
    private final MqttSession session;
    private final LiveDelivery delivery;
    private final LiveSubscriptions live;
    private final ServiceCalls calls;
    private final PublishPipeline pipeline;
    private final PublishReader publishes;
    private final SubscribeHandler subscribes;

    PacketDispatcher(Device device, MqttSession session, LiveDelivery delivery, int receiveMaximum) {
        this.device = device;
        this.session = session;
        this.delivery = delivery;
        this.live = new LiveSubscriptions(device, delivery);
        this.calls = new ServiceCalls(device, live);
        this.pipeline = new PublishPipeline(device, session.received(), calls, receiveMaximum);
        this.publishes = new PublishReader(device, pipeline, session.key());
        this.subscribes = new SubscribeHandler(device, session, live);
    }

    CompletableFuture<Void> resume() {
        return subscribes.resume();
    }

    void onPacket(byte[] bytes, int start, int body, int end) {
        int first = bytes[start] & 0xff;
        if (subscribes.hasCollected() && first != PUBACK && first != SUBSCRIBE) {
            subscribeBefore(bytes, start, body, end);
            return;
        }
        if ((first & 0xf0) == PublishFlags.PLAIN && publishes.tryInPlace(bytes, first, body, end)) {
            return;
        }
        if (first == PUBACK && end - body == Short.BYTES && PacketFramer.twoBytes(bytes, body) != 0) {
            session.onPubAck(PacketFramer.twoBytes(bytes, body));
        } else if (first == PINGREQ && end == body) {
            device.login().expirePermits();
            pipeline.onPing();
        } else {
            MqttMessage packet =
                    device.resources().codec(device.writer().isV5()).decode(bytes, start, end);
            if (!(packet instanceof MqttSubscribeMessage subscribe)) {
                dispatch(packet, end - start);
            } else if (!subscribes.collect(subscribe)) {
                subscribeBefore(bytes, start, body, end);
            }
        }
    }

    /** Applies the collected SUBSCRIBE packets, and then handles this packet. */
    private void subscribeBefore(byte[] bytes, int start, int body, int end) {
        byte[] packet = Arrays.copyOfRange(bytes, start, end);
        device.protocol()
                .suspendUntil(subscribes
                        .subscribeAfter(pipeline.completed())
                        .thenRunAsync(
                                () -> {
                                    if (!device.connection().isClosing()) {
                                        onPacket(packet, 0, body - start, packet.length);
                                        endOfRead();
                                    }
                                },
                                device.loop()::execute));
    }

    /** Called after the packets of one read. */
    void endOfRead() {
        publishes.flushCounts();
        if (subscribes.hasCollected()) {
            device.protocol().suspendUntil(subscribes.subscribeAfter(pipeline.completed()));
        }
    }

    private void dispatch(MqttMessage packet, int size) {
        switch (packet.fixedHeader().messageType()) {
            case PUBLISH -> publishes.read((MqttPublishMessage) packet);
            case PUBACK -> session.onPubAck(idOf(packet));
            case PUBREC ->
                session.onPubRec(
                        idOf(packet),
                        !(packet.variableHeader() instanceof MqttPubReplyMessageVariableHeader reply)
                                || reply.reasonCode() >= 0);
            case PUBREL -> pipeline.onPubRel(idOf(packet));
            case PUBCOMP -> session.onPubComp(idOf(packet));
            case UNSUBSCRIBE -> pipeline.include(subscribes.unsubscribe((MqttUnsubscribeMessage) packet), size);
            case DISCONNECT -> disconnect(packet);
            default ->
                throw new PacketException(
                        ReasonCode.PROTOCOL_ERROR,
                        "unexpected " + packet.fixedHeader().messageType());
        }
    }

    private static int idOf(MqttMessage packet) {
        return ((MqttMessageIdVariableHeader) packet.variableHeader()).messageId();
    }

    /** Any reason but a normal disconnection leaves the will in force. */
    private void disconnect(MqttMessage packet) {
        boolean isNormal = true;
        if (packet.variableHeader() instanceof MqttReasonCodeAndPropertiesVariableHeader header) {
            long expiry = PropertyValues.number(header.properties(), MqttProperties.SESSION_EXPIRY_INTERVAL, -1);
            PacketException.require(
                    expiry <= 0 || session.outlivesConnection(),
                    ReasonCode.PROTOCOL_ERROR,
                    "DISCONNECT must not set a session expiry if CONNECT had none");
            if (expiry >= 0) {
                session.expireAfter(SessionRequest.grantedExpiry(
                        expiry, device.loop().options().mqtt()));
            }
            isNormal = header.reasonCode() == 0;
        }
        if (isNormal) {
            session.discardWill();
        }
        device.protocol()
                .suspendUntil(
                        pipeline.completed().thenRun(() -> device.connection().close(CloseReason.CLIENT_CLOSED)));
    }

    void rightsChanged() {
        Will will = session.will();
        if (will != null && !device.guard().isAllowed(will.message().subject())) {
            session.discardWill();
        }
        Stages.onFailure(subscribes.removeDenied(), device.protocol()::failed);
        if (device.login().signed() != null && !device.login().mayHaveSubscriptions(live.size())) {
            device.connection().fail(ProtocolError.MAX_SUBSCRIPTIONS, CloseReason.MAX_SUBSCRIPTIONS_EXCEEDED);
        }
    }

    /** The heap of what earlier packets have left behind, besides subscriptions. */
    long heapBytes() {
        return session.received().size() * RECEIVED_BYTES
                + publishes.aliasBytes()
                + device.writer().aliasBytes();
    }

    boolean isFull() {
        return pipeline.isFull();
    }

    void flushCounts() {
        publishes.flushCounts();
    }

    /** Any thread. */
    List<Subscription> subscriptions() {
        return live.all();
    }

    /** Ends the subscriptions; completes when the client's last message is stored. */
    CompletableFuture<Void> close() {
        live.close();
        calls.close();
        delivery.hold(false);
        return Stages.done().thenComposeAsync(read -> pipeline.completed(), device.loop()::execute);
    }
}
