package dev.natsbroker.broker.mqtt;

import dev.natsbroker.broker.connection.MqttCounters;
import dev.natsbroker.broker.mqtt.message.Publication;
import dev.natsbroker.broker.mqtt.message.Sparkplug;
import dev.natsbroker.broker.mqtt.packet.PacketException;
import dev.natsbroker.broker.mqtt.packet.ReasonCode;
import dev.natsbroker.broker.mqtt.session.ReceivedPackets;
import dev.natsbroker.broker.mqtt.store.Stages;
import dev.natsbroker.broker.mqtt.store.StoreException;
import io.netty.handler.codec.mqtt.MqttMessageType;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Takes a client's messages through three steps: retain, route and store, acknowledge. Each step keeps their order, and many messages are in it at
 * once, so that they share the syncs of the disk. What was read is completed even if the connection closes. Owned by the event loop.
 */
final class PublishPipeline {

    /** Beyond this, the client is not read. */
    private static final int PENDING_BYTES_MAX = 1 << 20;

    private static final int CONTROL_PACKET_BYTES = 256;

    private final Device device;
    private final ReceivedPackets received;
    private final ServiceCalls calls;
    private final int receiveMaximum;
    private CompletableFuture<?> routed = Stages.done();
    private CompletableFuture<Void> acknowledged = Stages.done();
    private int pendingBytes;
    private int unacknowledgedQos1;

    /** After a message has failed, the later ones are not stored either: the client repeats them in order. */
    private boolean hasFailed;

    PublishPipeline(Device device, ReceivedPackets received, ServiceCalls calls, int receiveMaximum) {
        this.device = device;
        this.received = received;
        this.calls = calls;
        this.receiveMaximum = receiveMaximum;
    }

    /** Whether a further message can be routed at once. */
    boolean isAllRouted() {
        return routed.isDone();
    }

    boolean isFull() {
        return pendingBytes > PENDING_BYTES_MAX;
    }

    /** Completes when all messages so far are stored and acknowledged. */
    CompletableFuture<Void> completed() {
        return acknowledged;
    }

    void publish(Publication read, int packetId) {
        int qos = read.qos();
        requireQuota(qos, packetId);
        unacknowledgedQos1 += qos == 1 ? 1 : 0;
        inOrder(outcomeOf(read, packetId), read.memoryBytes(), reason -> {
            unacknowledgedQos1 -= qos == 1 ? 1 : 0;
            if (qos > 0) {
                device.writer()
                        .acknowledge(qos == 1 ? MqttMessageType.PUBACK : MqttMessageType.PUBREC, packetId, reason);
            }
        });
    }

    private void requireQuota(int qos, int packetId) {
        PacketException.require(
                qos < 2 || !device.loop().options().mqtt().rejectQos2Publish(),
                ReasonCode.QOS_NOT_SUPPORTED,
                "the message has QoS 2, and reject_qos2_publish is set");
        if (qos > 0
                && device.writer().isV5()
                && unacknowledgedQos1 + received.size() >= receiveMaximum
                && !received.contains(packetId)) {
            throw new PacketException(
                    ReasonCode.RECEIVE_MAXIMUM_EXCEEDED,
                    "more than " + receiveMaximum + " messages are in flight (max_ack_pending)");
        }
    }

    private CompletableFuture<ReasonCode> outcomeOf(Publication read, int packetId) {
        if (read.qos() == 2 && received.isStored(packetId)) {
            return CompletableFuture.completedFuture(ReasonCode.SUCCESS);
        }
        PublishGuard.Verdict verdict = device.guard().check(read);
        if (verdict.message() == null) {
            return CompletableFuture.completedFuture(verdict.reason());
        }
        Publication message = Sparkplug.withTimeOfDeath(verdict.message(), device.loop()::nowMillis);
        CompletableFuture<Void> retained = device.stores().retained.retain(message);
        if (message.qos() == 2) {
            return publishOnce(message, packetId, retained);
        }
        CompletableFuture<Void> ready = message.qos() == 0 ? Stages.onFailure(retained, this::report) : retained;
        CompletableFuture<CompletableFuture<ReasonCode>> storing = routed.thenCompose(previous -> ready)
                .handle((done, failure) ->
                        failure == null ? store(message, "") : CompletableFuture.completedFuture(reasonOf(failure)));
        routed = storing;
        return storing.thenCompose(Function.identity());
    }

    /** A message with an id is routed only after the stream has found it to be new, so its successors wait for that. */
    private CompletableFuture<ReasonCode> publishOnce(
            Publication message, int packetId, CompletableFuture<Void> retained) {
        CompletableFuture<String> ready = received.begin(packetId).thenCombine(retained, (id, done) -> id);
        CompletableFuture<ReasonCode> outcome = routed.thenCompose(previous -> ready)
                .thenCompose(id -> received.isStored(packetId)
                        ? CompletableFuture.completedFuture(ReasonCode.SUCCESS)
                        : store(message, id))
                .exceptionally(this::reasonOf)
                .thenCompose(reason -> {
                    if (reason == ReasonCode.SUCCESS) {
                        received.stored(packetId);
                    }
                    return (reason == ReasonCode.SUCCESS || hasFailed ? Stages.done() : release(packetId))
                            .thenApply(done -> reason);
                });
        routed = outcome;
        return outcome;
    }

    private CompletableFuture<ReasonCode> store(Publication message, String id) {
        if (hasFailed) {
            return CompletableFuture.completedFuture(ReasonCode.UNSPECIFIED_ERROR);
        }
        return device.stores()
                .messages
                .publish(message, id, calls.replySubjectFor(message), device.connection())
                .handle((stored, failure) -> failure == null ? ReasonCode.SUCCESS : reasonOf(failure));
    }

    /** Version 5 can be told that a message is rejected. Otherwise the connection closes without an acknowledgement. */
    private ReasonCode reasonOf(Throwable failure) {
        if (device.writer().isV5() && StoreException.is(failure, StoreException.Kind.QUOTA)) {
            report(failure);
            return ReasonCode.QUOTA_EXCEEDED;
        }
        hasFailed = true;
        device.protocol().failed(failure);
        return ReasonCode.UNSPECIFIED_ERROR;
    }

    private void report(Throwable failure) {
        device.loop().count(MqttCounters.Event.STORE_FAILURE);
        device.loop()
                .log()
                .warn(device.connection().label() + "MQTT message not stored: "
                        + Stages.cause(failure).getMessage());
    }

    void onPubRel(int packetId) {
        ReasonCode reason = received.contains(packetId) ? ReasonCode.SUCCESS : ReasonCode.PACKET_IDENTIFIER_NOT_FOUND;
        inOrder(
                release(packetId),
                CONTROL_PACKET_BYTES,
                released -> device.writer().acknowledge(MqttMessageType.PUBCOMP, packetId, reason));
    }

    private CompletableFuture<Void> release(int packetId) {
        return Stages.onFailure(received.release(packetId), device.protocol()::failed);
    }

    /**
     * Counts an UNSUBSCRIBE as pending, while reading goes on. Clients close without awaiting its response, which then resets the socket, and
     * their unread DISCONNECT would be lost.
     */
    void include(CompletableFuture<Void> operation, int packetBytes) {
        inOrder(operation, CONTROL_PACKET_BYTES + packetBytes, done -> {});
    }

    /** Like a PONG, the response says that all earlier messages are processed. */
    void onPing() {
        inOrder(Stages.done(), CONTROL_PACKET_BYTES, done -> device.writer().pingResponse());
    }

    private <T> void inOrder(CompletableFuture<T> outcome, int size, Consumer<T> respond) {
        pendingBytes += size;
        acknowledged = acknowledged.thenCompose(previous -> outcome).handle((result, failure) -> {
            boolean wasFull = isFull();
            pendingBytes -= size;
            if (failure == null) {
                respond.accept(result);
            } else {
                device.protocol().failed(failure);
            }
            if (wasFull && !isFull()) {
                device.protocol().resumeLater();
            }
            return null;
        });
    }
}
