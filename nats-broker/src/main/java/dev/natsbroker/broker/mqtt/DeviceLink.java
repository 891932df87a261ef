package dev.natsbroker.broker.mqtt;

import dev.natsbroker.broker.link.OutboundLink;
import dev.natsbroker.broker.mqtt.packet.ReasonCode;
import dev.natsbroker.broker.mqtt.session.OutboundPublish;
import dev.natsbroker.broker.mqtt.session.SessionClient;
import dev.natsbroker.broker.mqtt.session.SessionUser;
import io.netty.handler.codec.mqtt.MqttMessageType;
import org.jspecify.annotations.Nullable;

/** A connection as its session sees it. */
record DeviceLink(Device device, LiveDelivery live) implements SessionClient {

    /** Enough to keep a socket busy. What waits in the session instead does not count towards {@code max_pending}. */
    private static final long PENDING_BYTES_MAX = 1 << 20;

    @Override
    public @Nullable SessionUser user() {
        return SessionUser.of(device.login(), device.loop());
    }

    @Override
    public boolean send(OutboundPublish publish) {
        return device.send(publish);
    }

    @Override
    public void sendRelease(int packetId, ReasonCode reason) {
        device.writer().acknowledge(MqttMessageType.PUBREL, packetId, reason);
    }

    @Override
    public boolean hasSpace() {
        OutboundLink link = device.connection().link();
        long staged = link.staging(link.loop().batch()).bytes();
        return !device.connection().isClosing()
                && staged <= link.spaceBytes()
                && staged + link.pendingBytes() < PENDING_BYTES_MAX;
    }

    @Override
    public boolean mayReceive(String subject, @Nullable String group) {
        return device.mayReceive(subject, group);
    }

    @Override
    public void holdMessages(boolean isHeld) {
        live.hold(isHeld);
    }

    @Override
    public void takenOver() {
        device.protocol().takenOver();
    }

    @Override
    public void failed(Throwable failure) {
        device.protocol().failed(failure);
    }
}
