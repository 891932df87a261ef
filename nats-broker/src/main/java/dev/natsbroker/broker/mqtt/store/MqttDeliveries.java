package dev.natsbroker.broker.mqtt.store;

import dev.natsbroker.broker.message.BatchedOutput;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.FlushGate;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.PerThreadSlots;
import dev.natsbroker.broker.runtime.HeapAllowance;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.HeapPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes copies of messages to the event loops of a server. One limit bounds those that are on their way, and another those that wait there for
 * clients. Thread-safe.
 */
public final class MqttDeliveries {

    /** A thread adds to the shared counts in steps of this size, and not for each message. */
    static final long STEP_BYTES = 64 << 10;

    private static final int TASK_BYTES = 256;
    private static final long STALL_BYTES = 4L << 20;
    private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final long bytesMax = HeapPlan.MQTT_DELIVERIES.limit();

    /** Many loops may each stay below {@link #STALL_BYTES}, and together reach the limit. */
    private final long totalStallBytes = Math.max(STALL_BYTES, bytesMax / 4);

    private final int loopCount;
    private final PerThreadSlots<Transfer> transfers = new PerThreadSlots<>(Transfer::new);
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicLong heldBytes = new AtomicLong();
    private final HeapAllowance ofQueued = new HeapAllowance(HeapPlan.MQTT_DELIVERIES, queuedBytes::get);
    private final HeapAllowance ofHeld = new HeapAllowance(HeapPlan.MQTT_DELIVERIES, heldBytes::get);

    /** For a server with {@code loopCount} event loops. */
    public MqttDeliveries(int loopCount, HeapBudget heap) {
        this.loopCount = loopCount;
        ofQueued.countIn(heap);
        ofHeld.countIn(heap);
    }

    /** See {@link MqttLoop#offer}. */
    boolean offer(MqttLoop loop, Message message, DeliveryBatch batch, Consumer<MessageSnapshot> receiver) {
        Transfer transfer = transfers.at(batch.index());
        long queued = queuedBytes.get() + transfer.uncountedBytes;
        if (transfer.backlogOf(loop) > STALL_BYTES || queued > totalStallBytes || !ofQueued.allows(queued)) {
            batch.askToStall(STALL_NANOS);
        }
        if (queued > bytesMax) {
            return false;
        }
        transfer.add(loop, message, batch, receiver);
        return true;
    }

    void hold(long bytes) {
        heldBytes.addAndGet(bytes);
    }

    /** @param uncountedBytes what the asking loop has not passed to {@link #hold} yet */
    boolean holdsTooMuch(long uncountedBytes) {
        long held = heldBytes.get() + uncountedBytes;
        return held > bytesMax || !ofHeld.allows(held);
    }

    /**
     * The messages of one thread's batch. They take their places in the queues of the loops before any receiver can see them, so that no message
     * that they cause overtakes them. The gate keeps them behind what that thread has written to the same clients itself.
     */
    private final class Transfer implements BatchedOutput {
        private final @Nullable Handover[] byLoop = new Handover[loopCount];
        private final List<Handover> staged = new ArrayList<>();
        private long bytes;
        private long uncountedBytes;

        /** The receivers of one message share it, on whichever loop. */
        private byte[] lastPayload = InternalClient.EMPTY;

        long backlogOf(MqttLoop loop) {
            Handover handover = byLoop[loop.context().index()];
            return loop.queuedBytes().get() + (handover == null ? 0 : handover.bytes);
        }

        void add(MqttLoop loop, Message message, DeliveryBatch batch, Consumer<MessageSnapshot> receiver) {
            MessageSnapshot copy = MessageSnapshot.of(message, lastPayload);
            if (staged.isEmpty()) {
                batch.touchElsewhere(this);
            }
            Handover handover = handoverTo(loop);
            handover.deliveries.add(() -> receiver.accept(copy));
            handover.bytes += sizeOf(message, copy.payload() == handover.lastPayload);
            handover.lastPayload = copy.payload();
            uncountedBytes += sizeOf(message, copy.payload() == lastPayload);
            lastPayload = copy.payload();
            if (uncountedBytes >= STEP_BYTES) {
                count();
            }
        }

        private static int sizeOf(Message message, boolean sharesPayload) {
            return TASK_BYTES + (sharesPayload ? message.headersLength() : message.bodyLength());
        }

        private Handover handoverTo(MqttLoop loop) {
            Handover handover = byLoop[loop.context().index()];
            if (handover == null) {
                handover = new Handover(loop);
                byLoop[loop.context().index()] = handover;
                staged.add(handover);
            }
            return handover;
        }

        private void count() {
            queuedBytes.addAndGet(uncountedBytes);
            bytes += uncountedBytes;
            uncountedBytes = 0;
        }

        @Override
        public void flush(DeliveryBatch batch) {
            count();
            Charge charge = new Charge(batch.gate(), bytes, staged.size());
            bytes = 0;
            lastPayload = InternalClient.EMPTY;
            for (int i = 0; i < staged.size(); i++) {
                Handover handover = staged.get(i);
                byLoop[handover.loop.context().index()] = null;
                handover.queue(charge);
                batch.afterGate(handover.loop::wake, false);
            }
            staged.clear();
        }
    }

    /** The memory of one batch. Its loops share payloads, so it counts until the last of them has taken its messages. */
    private final class Charge {
        private final FlushGate gate;
        private final long bytes;
        private final AtomicInteger loops;

        Charge(FlushGate gate, long bytes, int loops) {
            this.gate = gate;
            this.bytes = bytes;
            this.loops = new AtomicInteger(loops);
        }

        void taken() {
            if (loops.decrementAndGet() == 0) {
                queuedBytes.addAndGet(-bytes);
            }
        }
    }

    /** The messages of one batch for one loop. Owned by the publishing thread until it is queued, and then by that loop. */
    private static final class Handover implements MqttLoop.Reservation {
        private final MqttLoop loop;
        private final List<Runnable> deliveries = new ArrayList<>();
        private long bytes;
        private byte[] lastPayload = InternalClient.EMPTY;
        private @Nullable Charge charge;

        Handover(MqttLoop loop) {
            this.loop = loop;
        }

        void queue(Charge ofBatch) {
            charge = ofBatch;
            loop.queuedBytes().addAndGet(bytes);
            loop.reserve(this);
        }

        @Override
        public boolean isReleased() {
            return charge != null && charge.gate.isOpen();
        }

        @Override
        public void run() {
            Objects.requireNonNull(charge).taken();
            loop.queuedBytes().addAndGet(-bytes);
            loop.context().crossLoop().receive();
            deliveries.forEach(loop::run);
        }
    }
}
