package dev.natsbroker.broker.mqtt;

import dev.natsbroker.broker.mqtt.message.Publication;
import dev.natsbroker.broker.mqtt.message.Sparkplug;
import dev.natsbroker.broker.mqtt.packet.PacketException;
import dev.natsbroker.broker.mqtt.packet.ReasonCode;
import dev.natsbroker.broker.mqtt.session.ReceivedPackets;
import dev.natsbroker.broker.mqtt.store.MqttCounters;
import dev.natsbroker.broker.mqtt.store.Stages;
import dev.natsbroker.broker.mqtt.store.StoreException;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.runtime.Timers;
import io.netty.handler.codec.mqtt.MqttMessageType;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Retains, routes and stores a client's messages in their order, and responds to its packets in theirs. Many messages are in it at once, so that
 * they share the syncs of the disk. What was read is completed even if the connection closes. Owned by the event loop.
 */
final class PublishPipeline {

    /** Beyond this, the client is not read. */
    private static final int PENDING_BYTES_MAX = 1 << 20;

    private static final int CONTROL_PACKET_BYTES = 256;

    /** A message passes through these in order, and skips to {@code DONE} when it fails. Other packets begin at {@code STORING}. */
    private enum State {
        /** With QoS 2, its packet id is being stored. That fails if another server has the session, and may have completed the message long ago. */
        RECORDING,
        /** It waits until the earlier messages have begun to be retained. */
        RECORDED,
        /** It waits for the stream of retained messages, if it belongs there. */
        RETAINING,
        /** It waits until the earlier messages are routed. */
        RETAINED,
        /** It waits for a stream. A message with QoS 2 is routed only once that has found it to be new; the others are by now. */
        STORING,
        /** It waits until the earlier packets have their responses. */
        DONE
    }

    private final Device device;
    private final ReceivedPackets received;
    private final ServiceCalls calls;
    private final int receiveMaximum;
    private final Queue<PendingMessage> unretained = new ArrayDeque<>(0);
    private final Queue<PendingMessage> unrouted = new ArrayDeque<>(0);
    private final Queue<PendingPacket> unanswered = new ArrayDeque<>(0);
    private int pendingBytes;
    private int unacknowledgedQos1;
    private boolean isAdvancing;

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
        return unrouted.isEmpty();
    }

    boolean isFull() {
        return pendingBytes > PENDING_BYTES_MAX;
    }

    /** Completes when all messages so far are stored and acknowledged. */
    CompletableFuture<Void> completed() {
        CompletableFuture<Void> completed = new CompletableFuture<>();
        respondAfter(Stages.done(), 0, () -> completed.complete(null));
        return completed;
    }

    void publish(Publication read, int packetId) {
        requireQuota(read.qos(), packetId);
        PendingMessage pending = new PendingMessage(read, packetId);
        if (read.qos() == 2 && isRepeated(packetId)) {
            pending.state = State.DONE;
        } else {
            pending.begin(device.guard().check(read));
        }
        unacknowledgedQos1 += read.qos() == 1 ? 1 : 0;
        add(pending);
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

    /** Decided when the packet is read: by its turn, the PUBREL for the first copy may have freed the id. */
    private boolean isRepeated(int packetId) {
        return received.isStored(packetId)
                || (received.contains(packetId)
                        && unrouted.stream().anyMatch(each -> each.qos == 2 && each.packetId == packetId));
    }

    void onPubRel(int packetId) {
        ReasonCode reason = received.contains(packetId) ? ReasonCode.SUCCESS : ReasonCode.PACKET_IDENTIFIER_NOT_FOUND;
        respondAfter(
                received.release(packetId),
                CONTROL_PACKET_BYTES,
                () -> device.writer().acknowledge(MqttMessageType.PUBCOMP, packetId, reason));
    }

    /**
     * Counts an UNSUBSCRIBE as pending, while reading goes on. Clients close without awaiting its response, which then resets the socket, and
     * their unread DISCONNECT would be lost.
     */
    void include(CompletableFuture<Void> operation, int packetBytes) {
        respondAfter(operation, CONTROL_PACKET_BYTES + packetBytes, () -> {});
    }

    /** Like a PONG, the response says that all earlier messages are processed, unless they take so long that the client would give up. */
    void onPing() {
        PendingPing ping = new PendingPing();
        add(ping);
        if (!ping.isAnswered) {
            ping.timeout = device.loop().after(device.loop().options().mqtt().jsApiTimeout(), ping::timedOut);
        }
    }

    private void respondAfter(CompletableFuture<Void> operation, int bytes, Runnable response) {
        PendingPacket pending = new PendingPacket(bytes) {
            @Override
            void respond() {
                response.run();
            }
        };
        pending.finishAfter(operation);
        add(pending);
    }

    private void add(PendingPacket pending) {
        pendingBytes += pending.bytes;
        unanswered.add(pending);
        advance();
    }

    /** Takes all steps that are possible. A step can complete another at once, which the running loop then finds. */
    private void advance() {
        if (isAdvancing) {
            return;
        }
        isAdvancing = true;
        boolean wasFull = isFull();
        try {
            boolean hasStepped = true;
            while (hasStepped) {
                hasStepped = retainNext() || routeNext() || answerNext();
            }
        } finally {
            isAdvancing = false;
        }
        if (wasFull && !isFull()) {
            device.protocol().resumeLater();
        }
    }

    private boolean retainNext() {
        PendingMessage next = unretained.peek();
        if (next == null || next.state == State.RECORDING) {
            return false;
        }
        unretained.remove();
        if (next.state == State.RECORDED) {
            next.retain();
        }
        return true;
    }

    private boolean routeNext() {
        PendingMessage next = unrouted.peek();
        if (next != null && next.state == State.RETAINED) {
            next.store();
            return true;
        }
        if (next != null && next.isRouted()) {
            unrouted.remove();
            return true;
        }
        return false;
    }

    private boolean answerNext() {
        PendingPacket next = unanswered.peek();
        if (next == null || next.state != State.DONE) {
            return false;
        }
        unanswered.remove();
        pendingBytes -= next.bytes;
        next.respond();
        return true;
    }

    /** Passes the failure of an operation, or null, to {@code transition}, and takes the steps that this allows. */
    @SuppressWarnings("FutureReturnValueIgnored") // a failure closes the connection
    private void after(CompletableFuture<?> operation, Consumer<@Nullable Throwable> transition) {
        if (operation.isDone() && !operation.isCompletedExceptionally()) {
            transition.accept(null); // most messages are not retained; the caller advances
            return;
        }
        operation.whenComplete((result, failure) -> device.protocol().guarded(() -> {
            transition.accept(failure);
            advance();
        }));
    }

    /** The connection closes, so no later packet gets a response. */
    private void fail(Throwable failure) {
        hasFailed = true;
        device.protocol().failed(failure);
    }

    private void report(Throwable failure) {
        device.loop().count(MqttCounters.Event.STORE_FAILURE);
        RefusalCause cause = StoreException.is(failure, StoreException.Kind.QUOTA)
                ? RefusalCause.MQTT_LIMIT
                : RefusalCause.MQTT_STORE_FAILED;
        device.connection()
                .refused(
                        Level.WARN,
                        cause.of("MQTT message not stored: "
                                + Stages.cause(failure).getMessage()));
    }

    /** A packet from when it is read until its response. */
    private abstract class PendingPacket {

        final int bytes;
        State state = State.STORING;

        PendingPacket(int bytes) {
            this.bytes = bytes;
        }

        abstract void respond();

        /** Waits for a change of the session. */
        final void finishAfter(CompletableFuture<Void> change) {
            state = State.STORING;
            after(change, failure -> {
                if (failure != null) {
                    device.protocol().failed(failure);
                }
                state = State.DONE;
            });
        }
    }

    /** A PINGREQ. */
    private final class PendingPing extends PendingPacket {
        private Timers.@Nullable Timer timeout;
        private boolean isAnswered;

        PendingPing() {
            super(CONTROL_PACKET_BYTES);
            state = State.DONE;
        }

        void timedOut() {
            timeout = null;
            respond();
        }

        @Override
        void respond() {
            if (!isAnswered) {
                isAnswered = true;
                device.loop().cancel(timeout);
                device.writer().pingResponse();
            }
        }
    }

    /** A PUBLISH. */
    private final class PendingMessage extends PendingPacket {

        final int qos;
        final int packetId;
        private @Nullable Publication message;
        private ReasonCode reason = ReasonCode.SUCCESS;

        /** Its JetStream message id, if another connection can repeat it with QoS 2. */
        private String messageId = "";

        PendingMessage(Publication read, int packetId) {
            super(read.memoryBytes());
            this.qos = read.qos();
            this.packetId = packetId;
        }

        void begin(PublishGuard.Verdict verdict) {
            reason = verdict.reason();
            if (verdict.message() == null) {
                state = State.DONE;
                return;
            }
            message = Sparkplug.withTimeOfDeath(verdict.message(), device.loop()::nowMillis);
            unretained.add(this);
            unrouted.add(this);
            state = qos == 2 ? State.RECORDING : State.RECORDED;
            if (qos == 2) {
                after(received.begin(packetId).thenAccept(id -> messageId = id), this::recorded);
            }
        }

        private void recorded(@Nullable Throwable failure) {
            if (failure == null) {
                state = State.RECORDED;
            } else {
                reject(failure);
            }
        }

        void retain() {
            write(State.RETAINING, device.stores().retained::retain, this::retained);
        }

        private void retained(@Nullable Throwable failure) {
            if (failure != null && qos > 0) {
                reject(failure);
                return;
            }
            if (failure != null) {
                report(failure);
            }
            state = State.RETAINED;
        }

        void store() {
            write(State.STORING, this::routeAndStore, this::stored);
        }

        private CompletableFuture<?> routeAndStore(Publication checked) {
            return device.stores()
                    .messages
                    .publish(checked, messageId, calls.replySubjectFor(checked), device.connection());
        }

        private void write(
                State next,
                Function<Publication, CompletableFuture<?>> operation,
                Consumer<@Nullable Throwable> transition) {
            if (hasFailed) {
                state = State.DONE;
                return;
            }
            state = next;
            try {
                after(operation.apply(Objects.requireNonNull(message)), transition);
            } catch (RuntimeException e) {
                reject(e);
            }
        }

        private void stored(@Nullable Throwable failure) {
            if (failure != null) {
                reject(failure);
                return;
            }
            if (qos == 2) {
                received.stored(packetId);
            }
            state = State.DONE;
        }

        /** Version 5 can be told that a message is rejected. Otherwise the connection closes without an acknowledgement, unless the message is denied for good. */
        private void reject(Throwable failure) {
            state = State.DONE;
            boolean isDenied = StoreException.is(failure, StoreException.Kind.DENIED);
            if (!isDenied && (!device.writer().isV5() || !StoreException.is(failure, StoreException.Kind.QUOTA))) {
                fail(failure);
                return;
            }
            report(failure);
            reason = isDenied ? ReasonCode.NOT_AUTHORIZED : ReasonCode.QUOTA_EXCEEDED;
            if (qos == 2) {
                finishAfter(received.release(packetId));
            }
        }

        boolean isRouted() {
            return state == State.DONE || (state == State.STORING && qos < 2);
        }

        @Override
        void respond() {
            if (qos == 1) {
                unacknowledgedQos1--;
                device.writer().acknowledge(MqttMessageType.PUBACK, packetId, reason);
            } else if (qos == 2) {
                device.writer().acknowledge(MqttMessageType.PUBREC, packetId, reason);
            }
        }
    }
}
