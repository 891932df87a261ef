package dev.natsbroker.broker.mqtt.store;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.connection.Clients;
import dev.natsbroker.broker.jetstream.model.Nuid;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.message.BatchedOutput;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.PerThreadSlots;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.HeapAllowance;
import dev.natsbroker.broker.runtime.HeapPlan;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.runtime.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the work of MQTT that no read has caused on an event loop: messages, timers, tasks of other threads. Tasks run in order and never within
 * their caller, and their output is flushed together.
 */
public final class MqttLoop {

    private static final int TURN_TASKS_MAX = 1024;
    private static final int TASK_BYTES = 256;
    private static final long STALL_BYTES = 4L << 20;
    private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final LoopContext context;
    private final Clients clients;
    private final BrokerClock clock;
    private final Supplier<BrokerOptions> options;
    private final MqttCounters counters;
    private final long bytesMax;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isAwake = new AtomicBoolean();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final PerThreadSlots<Transfer> transfers = new PerThreadSlots<>(Transfer::new);
    private final List<Runnable> afterFlush = new ArrayList<>();
    private final OutboundMessage outbound = new OutboundMessage();
    private @Nullable Nuid nuid;
    private long heldBytes;
    private final HeapAllowance ofQueued = new HeapAllowance(HeapPlan.MQTT_DELIVERIES, queuedBytes::get);
    private final HeapAllowance ofHeld = new HeapAllowance(HeapPlan.MQTT_DELIVERIES, () -> heldBytes);

    /** Wraps one of {@code loopCount} event loops. */
    public MqttLoop(
            LoopContext context,
            int loopCount,
            Clients clients,
            BrokerClock clock,
            Supplier<BrokerOptions> options,
            MqttCounters counters) {
        this.context = context;
        this.counters = counters;
        this.clients = clients;
        this.clock = clock;
        this.options = options;
        this.bytesMax = HeapPlan.MQTT_DELIVERIES.limit() / loopCount;
        ofQueued.countIn(clients.accounts().heap());
        ofHeld.countIn(clients.accounts().heap());
    }

    /** Runs {@code task} on the loop. Any thread. */
    public void execute(Runnable task) {
        tasks.add(task);
        if (!isAwake.get() && !isAwake.getAndSet(true)) {
            context.tryExecute(this::runTurn);
        }
    }

    /** Passes a copy of the message to {@code receiver} on the loop, unless too much is queued. Called on the thread of {@code batch}. */
    public boolean offer(Message message, DeliveryBatch batch, Consumer<MessageSnapshot> receiver) {
        Transfer transfer = transfers.at(batch.index());
        long queued = queuedBytes.get() + transfer.bytes;
        if (queued > STALL_BYTES || !ofQueued.allows(queued)) {
            batch.askToStall(STALL_NANOS);
        }
        if (queued > bytesMax) {
            return false;
        }
        MessageSnapshot copy = MessageSnapshot.of(message, transfer.lastPayload);
        if (transfer.deliveries.isEmpty()) {
            batch.touch(transfer);
        }
        transfer.deliveries.add(() -> receiver.accept(copy));
        transfer.bytes +=
                TASK_BYTES + (copy.payload() == transfer.lastPayload ? message.headersLength() : message.bodyLength());
        transfer.lastPayload = copy.payload();
        return true;
    }

    /** Runs {@code task} once the output so far has reached the connections' queues. */
    public void afterFlush(Runnable task) {
        afterFlush.add(task);
        execute(() -> {});
    }

    private void runTurn() {

        for (int i = 0; i < TURN_TASKS_MAX && !tasks.isEmpty(); i++) {
            run(tasks.remove());
        }
        try {
            context.flush();
            afterFlush.forEach(Runnable::run);
            afterFlush.clear();
            context.batch().takeStallNanos(); // or it would stall whichever client is read next
        } finally {
            isAwake.set(false);
            if (!tasks.isEmpty() && !isAwake.getAndSet(true)) {
                context.executeNext(this::runTurn);
            }
        }
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | OutOfMemoryError e) {
            log().refused(Level.ERROR, RefusalCause.INTERNAL_ERROR.of("MQTT task failed: " + e));
        }
        context.batch().flushIfWide();
    }

    /** Runs {@code task} after a delay on the broker's clock. */
    public Timers.Timer after(Duration delay, Runnable task) {
        return context.timers().after(delay.toNanos(), () -> {
            task.run();
            execute(() -> {}); // for the flush
        });
    }

    /** Cancels a timer. */
    public void cancel(Timers.@Nullable Timer timer) {
        context.timers().cancel(timer);
    }

    /** Counts the memory of messages that wait for the loop's clients; negative when it is freed. */
    public void hold(long bytes) {
        heldBytes += bytes;
    }

    /** Whether these messages exceed their share of the heap. */
    public boolean holdsTooMuch() {
        return heldBytes > bytesMax || !ofHeld.allows(heldBytes);
    }

    /** A new unique token. */
    public String uniqueId() {
        if (nuid == null) {
            nuid = new Nuid(context.random());
        }
        return nuid.next();
    }

    /** The loop's buffer for one message at a time. */
    public OutboundMessage outbound() {
        return outbound;
    }

    /** The event loop. */
    public LoopContext context() {
        return context;
    }

    /** The broker's clients. */
    public Clients clients() {
        return clients;
    }

    /** The current options. */
    public BrokerOptions options() {
        return options.get();
    }

    /** The time of JetStream, which the servers of a cluster share, in milliseconds since 1970. */
    public long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.epochNanos());
    }

    /** Counts an event. */
    public void count(MqttCounters.Event event) {
        count(event, 1);
    }

    /** Counts several events. */
    public void count(MqttCounters.Event event, int count) {
        counters.add(event, count);
    }

    /** The server's log. */
    public ServerLog log() {
        return clients.log();
    }

    /** The messages of one thread's batch. They follow what that thread has written to the loop's clients itself. */
    private final class Transfer implements BatchedOutput {

        private List<Runnable> deliveries = new ArrayList<>();
        private long bytes;

        /** The receivers of one message share it. */
        private byte[] lastPayload = InternalClient.EMPTY;

        @Override
        public void flush(DeliveryBatch batch) {
            List<Runnable> flushed = deliveries;
            long size = bytes;
            deliveries = new ArrayList<>();
            bytes = 0;
            lastPayload = InternalClient.EMPTY;
            queuedBytes.addAndGet(size);
            execute(() -> {
                queuedBytes.addAndGet(-size);
                context.crossLoop().receive();
                flushed.forEach(MqttLoop.this::run);
            });
        }
    }
}
