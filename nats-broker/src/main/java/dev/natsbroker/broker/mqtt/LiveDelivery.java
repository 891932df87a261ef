package dev.natsbroker.broker.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.link.Chunk;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.link.OutboundLink;
import dev.natsbroker.broker.link.Staging;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.mqtt.message.MessageProperties;
import dev.natsbroker.broker.mqtt.message.MqttHeaders;
import dev.natsbroker.broker.mqtt.message.Publication;
import dev.natsbroker.broker.mqtt.message.Topics;
import dev.natsbroker.broker.mqtt.packet.PublishFlags;
import dev.natsbroker.broker.mqtt.session.MqttSubscription;
import dev.natsbroker.broker.mqtt.session.OutboundPublish;
import dev.natsbroker.broker.mqtt.store.MessageSnapshot;
import dev.natsbroker.broker.protocol.CloseReason;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Sends a client the messages that are not stored, with QoS 0. The publisher's thread writes a message itself if it needs no properties, flag or trace, and no
 * earlier one is on its way through the connection's event loop.
 */
final class LiveDelivery {

    private static final String IMPORTED_REPLY = "_R_.";

    private final Device device;
    private final OutboundLink link;
    private final PacketWriter writer;

    /** The messages that the loop has not flushed yet, plus one while it holds messages back. */
    private final AtomicInteger onLoop = new AtomicInteger();

    private @Nullable List<OutboundPublish> held;
    private long heldBytes;
    private int unflushed;

    LiveDelivery(Device device) {
        this.device = device;
        this.link = device.connection().link();
        this.writer = device.writer();
    }

    /** Called on the thread of {@code batch}. */
    boolean deliver(Message message, MqttSubscription granted, DeliveryBatch batch) {
        Staging target = link.staging(batch);
        if (!link.hasSpace(target, batch)) {
            return false;
        }
        boolean needsProperties = writer.isV5()
                && (message.hasReply() || granted.id() != 0 || writer.usesAliases() || !MqttHeaders.arePlain(message));
        boolean needsRetainFlag = granted.retainAsPublished() && !MqttHeaders.arePlain(message);
        return needsProperties || needsRetainFlag || writer.isTraced() || onLoop.get() > 0
                ? passToLoop(message, granted, batch)
                : write(message, target, batch);
    }

    private boolean write(Message message, Staging target, DeliveryBatch batch) {
        byte[] topic = device.resources().topicBuffer(batch);
        int topicLength = message.shownLength() > topic.length
                ? -1
                : Topics.toTopic(
                        message.shownBuffer(),
                        message.shownOffset(),
                        message.shownOffset() + message.shownLength(),
                        topic);
        int payloadLength = message.bodyLength() - message.headersLength();
        if (topicLength < 0 || !writer.fits(topicLength, 0, payloadLength)) {
            writer.droppedUnfit(new String(message.shownBuffer(), message.shownOffset(), message.shownLength(), UTF_8));
            return false;
        }
        link.begin(target, batch);
        try {
            Chunk chunk = writer.begin(target, PublishFlags.PLAIN, topic, topicLength, 0, payloadLength);
            target.putBody(chunk, message.buffer(), message.bodyOffset() + message.headersLength(), payloadLength);
            return true;
        } catch (OutOfMemoryError e) {
            link.outOfMemory(e);
            return false;
        }
    }

    private boolean passToLoop(Message message, MqttSubscription granted, DeliveryBatch batch) {
        if (message.hasReply() && writer.isV5()) {
            device.login().replyReceived(message);
        }
        onLoop.incrementAndGet();
        boolean isQueued = device.loop().offer(message, batch, copy -> {
            send(publicationOf(copy), granted);
            leaveLoop();
        });
        if (!isQueued) {
            link.outOfMemory();
        }
        return isQueued;
    }

    /** The reply subject of a NATS request becomes its response topic. So does that of a device in another account, whose own is out of reach. */
    private static Publication publicationOf(MessageSnapshot copy) {
        Publication message = new Publication(copy.subject(), 0, copy.headers(), copy.payload());
        return copy.reply().isEmpty()
                        || (MessageProperties.responseSubject(message) != null
                                && !copy.reply().startsWith(IMPORTED_REPLY))
                ? message
                : message.with(MessageProperties.respondingTo(copy.reply()));
    }

    /** Called on the loop. */
    void send(Publication message, MqttSubscription granted) {
        if (device.connection().isClosing()) {
            return;
        }
        OutboundPublish publish = new OutboundPublish(
                message, 0, 0, granted.retainAsPublished() && message.hasRetainFlag(), false, granted.ids());
        if (held == null) {
            device.send(publish);
        } else if (heldBytes > device.connection().settings().link().maxPending()
                || (heldBytes > LoopContext.READ_SIZE && device.loop().holdsTooMuch())) {
            device.connection()
                    .slowConsumer(
                            CloseReason.SLOW_CONSUMER_PENDING_BYTES,
                            heldBytes + " bytes wait behind retained messages");
        } else {
            held.add(publish);
            heldBytes += message.memoryBytes();
            device.loop().hold(message.memoryBytes());
        }
    }

    /** Holds messages back, or sends those that were. Called on the loop. */
    void hold(boolean isHeld) {
        List<OutboundPublish> waiting = held;
        if (isHeld && waiting == null) {
            held = new ArrayList<>();
            onLoop.incrementAndGet();
        } else if (!isHeld && waiting != null) {
            held = null;
            device.loop().hold(-heldBytes);
            heldBytes = 0;
            if (!device.connection().isClosing()) {
                waiting.forEach(device::send);
            }
            leaveLoop();
        }
    }

    private void leaveLoop() {
        if (unflushed++ == 0) {
            device.loop().afterFlush(() -> {
                onLoop.addAndGet(-unflushed);
                unflushed = 0;
            });
        }
    }
}
